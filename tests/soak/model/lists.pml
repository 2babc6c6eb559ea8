/* The rule of lists: N voters grow by restarts, and voter N is the new one. A write is acknowledged,
   any lists and disks are changed, and any voters elect. README.md explains the rest. */
mtype = { None, OtherLists, Sparing };
#define ON(rule) (WITHOUT != rule)
#define SHORT ((1 << N) - 1)
#define LONG (2 * SHORT + 1)
#define IN(v, set) ((set) >> (v) & 1)
#define COUNT(set) (IN(0, set) + IN(1, set) + IN(2, set) + IN(3, set) + IN(4, set) + IN(5, set))
#define QUORUM(set, list) (2 * COUNT((set) & (list)) > COUNT(list))
#define MEETS(set, list) (!QUORUM(~(set), list))
#define OWN (IN(v, grown) -> LONG : SHORT)
#define IS_SHORT_HEARD (heard & ~grown)
#define IS_LONG_HEARD (heard & grown)
#define MEETS_HEARD(set) ((!IS_SHORT_HEARD || MEETS(set, SHORT)) && (!IS_LONG_HEARD || MEETS(set, LONG)))
#define ENOUGH(set) (QUORUM(set, OWN) || MEETS(set, OWN) && (!ON(OtherLists) || MEETS_HEARD(set)))

inline choose(set) { for (i : 0 .. N) { if :: set = set | 1 << i :: true fi } }

active proctype growth() {
  byte i, v, grown, holders, intact, heard, compared; bit keepsWrites, rowL4;
  choose(holders);
end1: QUORUM(holders, SHORT) || QUORUM(holders, LONG);
  choose(grown); grown = grown | 1 << N;
  select(v : 0 .. N);
  choose(heard); heard = heard & OWN;
  choose(intact); intact = intact & heard;
end2: IN(v, intact) && QUORUM(heard, OWN);
  compared = intact; /* the voters whose histories the leader compares with its own */
  if :: IN(N, intact) && IS_SHORT_HEARD && QUORUM(intact, SHORT) && ENOUGH(intact & SHORT) ->
    compared = intact & SHORT
  :: IN(N, intact) && IS_SHORT_HEARD && !ON(Sparing) -> compared = intact & SHORT
  :: true fi; /* a voter may have been heard too late to count */
end3: ENOUGH((ON(Sparing) -> compared : intact));
  rowL4 = !IS_LONG_HEARD && !QUORUM(intact, SHORT) || !IS_SHORT_HEARD && !QUORUM(intact, LONG);
  keepsWrites = compared & holders || rowL4; assert(keepsWrites)
}
