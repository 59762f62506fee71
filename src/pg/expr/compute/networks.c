/*
 * pg/expr/compute/networks.c: functions and operators of inet and cidr as operations; see
 * internal.h.
 */
#include "pg/expr/compute/internal.h"

#include <sys/socket.h>

#include "utils/fmgroids.h"
#include "utils/inet.h"
#include "utils/lsyscache.h"

StaticAssertDecl(PGSQL_AF_INET == BF_NETWORK_IPV4 && PGSQL_AF_INET6 == BF_NETWORK_IPV6 &&
					 offsetof(inet_struct, ipaddr) == BF_NETWORK_HEAD_BYTES,
				 "the engine knows the layout of an inet");

static const struct
{
	Oid funcid;
	BfNetworkFunction function;
	bool swap; /* the operands change places */
} functions[] = {
	{F_NETWORK_SUPEQ, BF_NETWORK_CONTAINS, false},
	{F_NETWORK_SUBEQ, BF_NETWORK_CONTAINS, true},
	{F_NETWORK_SUP, BF_NETWORK_CONTAINS_STRICTLY, false},
	{F_NETWORK_SUB, BF_NETWORK_CONTAINS_STRICTLY, true},
	{F_NETWORK_OVERLAP, BF_NETWORK_OVERLAPS, false},
	{F_FAMILY, BF_NETWORK_FAMILY, false},
	{F_MASKLEN, BF_NETWORK_MASK_BITS, false},
	{F_SET_MASKLEN_INET_INT4, BF_NETWORK_WITH_MASK, false},
	{F_NETWORK, BF_NETWORK_PREFIX, false},
	{F_CIDR, BF_NETWORK_PREFIX, false},
};

int32
bifang_emit_network(BifangCompiler *c, BfNetworkFunction f, int32 x, int32 y)
{
	return bf_emit(c->builder, (BfExpr){BF_OP_NETWORK,
										f >= BF_NETWORK_WITH_MASK ? BF_LANE_BYTES : BF_LANE_INT,
										2,
										{x, y},
										.low = f});
}

BifangTerm
bifang_term_network_function(BifangCompiler *c, Oid funcid, List *args)
{
	for (size_t i = 0; i < lengthof(functions); i++)
		if (functions[i].funcid == funcid)
		{
			const bool swap = functions[i].swap;
			const int32 x = bifang_compile(c, linitial(args)).expr;
			const int32 y = bifang_compile(c, llast(args)).expr;

			return (BifangTerm){
				bifang_emit_network(c, functions[i].function, swap ? y : x, swap ? x : y),
				bifang_form(get_func_rettype(funcid), -1)};
		}
	return BIFANG_NO_TERM;
}
