/*
 * A model of the lease (src/pg/table/owner/README.md), for spin.
 *
 * Node 0 owns a table. The other nodes are its standbys, a clone and the clone's standby, a
 * twin that runs from a clone of its disk, or a restored backup; run.sh chooses them. Each request to the store is one step, and
 * any node may pause for ever between two steps. The model has no clock: a node may count its looks
 * at any speed, so a lease may be taken from a living owner. Only with PROMPT does the owner answer
 * between two looks, and then it must keep the lease. With UNASKED it beats as release 0.6 does.
 *
 * Each BREAK_* removes one rule of the protocol, and run.sh expects an error from it.
 */
#define N 3
#define TERMS 4
#define SILENT_LOOKS 2
#define LIVING_BEATS 2

mtype = { primary, standby, clone, clones_standby, old, restored, twin, held, waiting, copy, lost };

/* The warehouse. */
byte marker = 0;	/* the name in the table's ownership marker */
byte last = 0;		/* the last term of the lease with the name 0 */
byte line = 0;
byte beat[TERMS];
bool asked[TERMS];	/* there is a question that the holder has not answered */
bool contested = false;
bool file[N];		/* the newest file that each node has written, which only that node references */
bool outage = false;
bool met = false;	/* one of the twins has seen the other's beat */

/* Each node's row. */
mtype kind[N], state[N];
byte term[N];

#define holds(n) (kind[n] == old -> marker == n : marker == 0 && state[n] == held && term[n] == last)

#ifdef UNASKED
#define beats(t) true
#else
#define beats(t) asked[t]
#endif
#ifdef PROMPT
#define may_look (!asked[0] || last != 0)
#else
#define may_look true
#endif
#ifdef BREAK_CONTEST
#define may_delete(n) holds(n)
#else
#define may_delete(n) (holds(n) && !contested)
#endif

/* A twin is its original's node, so nothing keeps both from holding one term. */
inline check_holders()
{
	assert(holds(0) + (holds(1) && kind[1] != twin) + holds(2) <= 1)
}

/* Creates the file of the term after `seen`, and then commits the row. */
inline take(adopts)
{
	atomic {
#ifdef BREAK_EXCLUSIVE
		won = !outage;
#else
		won = !outage && last == seen;
#endif
		if
		:: won -> last = seen + 1; line = (adopts -> last : line); contested = contested && !adopts
		:: else -> silent = 0
		fi
	}
	atomic {
		if
		:: won -> state[me] = held; term[me] = seen + 1;
			assert(kind[me] != clone && kind[me] != clones_standby);
#ifdef PROMPT
			assert(adopts);
#endif
			assert(adopts || line == 0 || line > term[me]);
			check_holders()
		:: else
		fi;
		won = false
	}
}

/* One look of a node that waits. */
inline look()
{
	atomic {
		if
		:: outage -> silent = 0; has_asked = false
		:: !outage && last != seen -> seen = last; first = beat[last]; count = first; silent = 0; has_asked = false
		:: !outage && last == seen && beat[last] != count -> count = beat[last]; silent = 0; has_asked = false
		:: !outage && last == seen && beat[last] == count && has_asked -> silent++
		:: else
		fi;
		if
#ifndef BREAK_LINE
		:: !outage && line > 0 -> state[me] = copy
#endif
		:: count - first >= LIVING_BEATS -> state[me] = copy
		:: else
		fi
	}
	atomic {
		if
		:: !outage && !has_asked -> has_asked = true;
#ifndef BREAK_ASK
			asked[seen] = true
#endif
		:: else
		fi
	}
}

/* A flush, whose file may arrive after the lease has moved. */
inline flush()
{
	atomic { !wrote && !outage && holds(me) -> wrote = true }
	file[me] = true
}

/* Garbage removal of another node's file. */
inline sweep(other)
{
#ifdef BREAK_ORDER
	atomic { !swept && !outage && holds(me) -> swept = true }
	won = file[other];
#else
	atomic { !swept && !outage && file[other] -> swept = true }
	atomic { won = !outage && may_delete(me); has_met = kind[1] == twin && met }
#endif
	atomic {
		if
		:: won -> assert((kind[1] == twin && me + other == 1 -> !has_met : !holds(other))); file[other] = false
		:: else
		fi;
		won = false
	}
}

proctype node(byte me)
{
	byte seen, first, count, silent;
	bool won, wrote, swept, has_asked, has_met;

	/* The promotion, or the start of a copy. */
	if
	:: kind[me] == primary
	:: kind[me] == twin -> state[me] = held; asked[0] = true
	:: kind[me] == standby -> state[me] = waiting
#ifdef BREAK_STREAMED
	:: kind[me] == clone -> state[me] = waiting
#else
	:: kind[me] == clone -> state[me] = copy
#endif
	:: kind[me] == clones_standby && state[me - 1] != 0 -> state[me] = (state[me - 1] == copy -> copy : waiting)
	:: kind[me] == old -> atomic { !outage -> marker = me; check_holders() }
	:: kind[me] == restored -> state[me] = copy; seen = last; take(true)
	fi;
end:
	do
	:: state[me] == waiting && silent < SILENT_LOOKS && may_look -> look()
	:: state[me] == waiting && silent == SILENT_LOOKS -> take(false)
	:: atomic { kind[1] == twin && me < 2 && state[1] == held && !met && !outage && beat[0] > 0 -> met = true; contested = true }
	:: state[me] == held && !outage && term[me] != last -> state[me] = lost
	:: atomic { state[me] == held && !outage && term[me] == last && beats(last) && beat[last] < BEATS -> beat[last]++; asked[last] = false }
	:: flush()
	:: sweep((me + 1) % N)
	:: sweep((me + 2) % N)
	od
}

init
{
	atomic {
		kind[0] = primary; kind[1] = SECOND; kind[2] = THIRD;
		state[0] = held;
		run node(0); run node(1); run node(2)
	}
	outage = true;
	outage = false;
#ifdef INHERITS
	/* When all has come to rest, a standby has the lease of an owner that fell silent. */
	timeout -> assert(holds(1) || holds(2))
#endif
}
