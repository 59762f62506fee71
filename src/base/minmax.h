/*
 * base/minmax.h: the lesser and the greater of two values. Each is evaluated twice.
 */
#ifndef BF_BASE_MINMAX_H
#define BF_BASE_MINMAX_H

#define BF_MIN(a, b) ((a) < (b) ? (a) : (b))
#define BF_MAX(a, b) ((a) > (b) ? (a) : (b))

#endif
