/* The rules of memory and lineage, which decide who may vote. README.md explains the abstractions,
   the properties (a) to (d), the rows, and the parameters that -D has to set. */
mtype = { None, Memory, Owner, New, Remembered, Meeting, Skip, Foreign, Lacking, Refusal };
#define ON(rule) (WITHOUT != rule)
#define SKIP ELECTIONS /* more epochs than a branch can be ahead without a fork */
#define MAX(a, b) ((a) > (b) -> (a) : (b))
/* Sets of voters and of marks are bit masks. */
#define ALL ((1 << N) - 1)
#define EACH(v) for (v : 0 .. N - 1)
#define IN(v, set) ((set) >> (v) & 1)
#define QUORUM(set) (2 * (IN(0, set) + IN(1, set) + IN(2, set) + IN(3, set)) > N)
#define MEETS_EVERY_QUORUM(set) (!QUORUM(ALL & ~(set)))
#define BY(m, e) ((at[m] <= (e)) << m)
#define UP_TO(e) (BY(0, e) | BY(1, e) | BY(2, e) | BY(3, e) | BY(4, e))
#define ONLY(a, b) (d[a].marks & ~d[b].marks)
#define LACKS(x, w, e) (ONLY(w, x) & UP_TO(d[w].quorumEpoch) & UP_TO(e))
#define FORKED(a, b) (LACKS(a, b, d[a].quorumEpoch) || LACKS(b, a, d[b].quorumEpoch))
#define FOREIGN(a, b) (ON(Foreign) && FORKED(a, b))
#define REFUSES(x, w, e) (ON(Refusal) && LACKS(x, w, e))
#define POSITION(v) (ON(Owner) && d[v].isClone -> 0 : d[v].epoch)
#define HISTORY(v) (2 * d[v].epoch + d[v].hasWrite)
#define ADMITTED (ON(Meeting) -> MEETS_EVERY_QUORUM(intact) : QUORUM(intact))

typedef Disk { byte promised, epoch, quorumEpoch, marks, memory[N]; bit isClone, hasWrite }
Disk d[N + 2]; /* the voters, a copy of voter 0, and a blank disk: empty, or with first files */
byte at[5], markCount, elections, mishaps, leader = N, synced; /* at: the epoch of each mark */
/* Ghosts, which no rule reads. `whole`: the voters that still have their disk of an epoch with a
   quorum. `saw`: the last such epoch of voter 0 in each history. `ran`: the marks with a quorum. */
byte whole, saw[N], ran, writeMarks; bit isOlder, proposed, acked, rowL1orL2, rowL3, overtook;
hidden byte i, j, witnesses, lost, outside, fresh, known, intact, best, last, anyEpoch, anyQuorum, seen;
hidden byte votes[N], kin, isDue, rowW4, keepsWrites, keepsForks, staysRelated, elects;

inline copy(to, from) {
  d[to].promised = d[from].promised; d[to].epoch = d[from].epoch; d[to].marks = d[from].marks;
  d[to].quorumEpoch = d[from].quorumEpoch; d[to].hasWrite = d[from].hasWrite; d[to].isClone = 0;
  EACH(j) { d[to].memory[j] = d[from].memory[j] }; skip
}
inline standings() { /* as voter v sees the voters that it hears */
  witnesses = 0; lost = 0; outside = 0; fresh = 0; known = 0; last = 0; anyEpoch = 0; best = N;
  EACH(i) { if :: IN(i, heard) && !FOREIGN(i, v) ->
    witnesses = witnesses | 1 << i; fresh = fresh | !POSITION(i) << i;
    last = MAX(last, d[i].promised); anyEpoch = anyEpoch || d[i].epoch;
    EACH(j) { known = known | (d[i].memory[j] > 0) << j;
      lost = lost | (ON(Memory) && POSITION(j) < d[i].memory[j]) << j;
      outside = outside | (ON(Lacking) && LACKS(j, i, d[j].epoch)) << j } :: else fi }
  EACH(i) { EACH(j) { if :: IN(i, witnesses) && IN(j, outside) && d[j].quorumEpoch < d[i].memory[j] ->
    lost = lost | 1 << j :: else fi } }
  if :: !ON(New) || AUTOCREATE && !anyEpoch
  :: witnesses == ALL && !(ON(Remembered) && known & (lost | outside))
  :: else -> lost = lost | fresh fi;
  intact = witnesses & ~lost;
  EACH(i) { if :: IN(i, intact & ~outside) && (best == N || HISTORY(i) >= HISTORY(best)) -> best = i
    :: else fi }; skip
}
inline checkElection() { /* (d): each voter votes by its own standings, and has to be taken */
  isDue = heard == ALL && (!mishaps || !ran); elects = 0; EACH(v) { votes[v] = 0 }
  EACH(v) { if :: IN(v, heard) -> standings(); kin = 0; rowW4 = 0;
    if :: ADMITTED && best < N && !REFUSES(best, v, last + 1) ->
      votes[best]++; elects = elects || 2 * votes[best] > N :: else fi;
    EACH(i) { kin = kin | (IN(i, heard) && !(ONLY(i, v) && ONLY(v, i))) << i }
    EACH(i) { EACH(j) {
      rowW4 = rowW4 || IN(i, kin) && IN(j, heard & ~kin) && ONLY(j, v) & ran && !FORKED(i, j) } }
    isDue = isDue || IN(v, whole) && QUORUM(kin) && MEETS_EVERY_QUORUM(kin & whole) && !rowW4
  :: else fi }
  assert(elects || !isDue || rowL3)
}
inline lead() { /* all witnesses have promised, and v enters the epoch */
  seen = 0; anyQuorum = 0;
  EACH(i) { if :: IN(i, heard) -> d[i].promised = epoch;
    EACH(j) { d[v].memory[j] = MAX(d[v].memory[j], d[i].memory[j]) }
    d[v].quorumEpoch = MAX(d[v].quorumEpoch, (d[i].marks == d[v].marks) * d[i].quorumEpoch);
    seen = MAX(seen, saw[i]); anyQuorum = anyQuorum || d[i].quorumEpoch :: else fi }
  rowL1orL2 = rowL1orL2 || acked && !d[v].hasWrite && (isFork || !anyQuorum);
  rowL3 = rowL3 || !isFork && !MEETS_EVERY_QUORUM(heard & whole) &&
    IN(0, heard) && isOlder && d[0].epoch >= seen;
  overtook = overtook || !isFork && epoch > d[v].epoch + SKIP;
  if :: isFork || !d[v].marks -> at[markCount] = (d[v].epoch -> epoch : 1);
    d[v].marks = d[v].marks | 1 << markCount; markCount++ :: else fi;
  d[v].epoch = epoch; d[v].isClone = 0; leader = v; synced = 1 << v; isOlder = isOlder && v
}

active proctype ensemble() {
  byte v, heard, epoch; bit isFork;
  if :: FOUNDED -> d_step { at[0] = 1; markCount = 1; ran = 1; whole = ALL;
    EACH(i) { d[i].promised = 1; d[i].epoch = 1; d[i].quorumEpoch = 1; d[i].marks = 1; saw[i] = 1;
      EACH(j) { d[i].memory[j] = 1 } }; skip } :: else fi;
end:
  do :: atomic { if
  :: leader == N && elections < ELECTIONS -> /* any voters hear each other, and v stands */
    EACH(v) { if :: heard = heard | 1 << v :: true fi }
    if :: QUORUM(heard) -> d_step { checkElection() }; select(v : 0 .. N - 1); skip;
      d_step { standings(); heard = witnesses; isFork = !ADMITTED; /* by accept-loss on v */
        if :: IN(v, heard) && QUORUM(heard) && (best == N || HISTORY(v) >= HISTORY(best)) &&
          (isFork -> d[v].epoch || !AUTOCREATE : IN(v, intact & ~outside)) ->
          epoch = last + 1 + (ON(Skip) && isFork -> SKIP : 0); elections++ :: else fi }
    :: else fi;
    if :: epoch -> d_step { lead(); printf("%d of the set %d leads epoch %d\n", v, heard, epoch) }
    :: epoch -> d[v].promised = epoch; printf("epoch %d is only promised\n", epoch);
      EACH(v) { if :: IN(v, heard) -> d[v].promised = epoch :: true fi }
    :: else fi
  :: leader < N -> select(v : 0 .. N - 1); skip; /* v enters, or stores what the leader has sent */
    d_step { if :: v != leader && d[v].promised <= d[leader].epoch && !FOREIGN(v, leader) &&
      !REFUSES(leader, v, d[leader].epoch) -> printf("%d follows\n", v);
      keepsForks = !(acked && IN(v, whole) && d[v].hasWrite && writeMarks & ~d[leader].marks);
      assert(keepsForks); /* (b) */
      copy(v, leader); synced = synced | 1 << v; saw[v] = saw[leader]; isOlder = isOlder && v;
      whole = whole | (d[v].quorumEpoch == d[v].epoch) << v; ran = ran | QUORUM(synced) * d[v].marks
    :: else fi }
  :: d_step { QUORUM(synced) -> printf("the leader records the set %d\n", synced);
    keepsWrites = !acked || d[leader].hasWrite || rowL1orL2 || rowL3; assert(keepsWrites); /* (a) */
    EACH(i) { d[leader].memory[i] = (IN(i, synced) -> d[leader].epoch : d[leader].memory[i]) }
    d[leader].quorumEpoch = d[leader].epoch; whole = whole | synced;
    saw[leader] = (IN(0, synced) -> d[leader].epoch : saw[leader]) }
  :: leader < N && d[leader].quorumEpoch == d[leader].epoch && !proposed ->
    proposed = 1; d[leader].hasWrite = 1; writeMarks = d[leader].marks; printf("a write\n")
  :: d_step { leader < N && proposed == acked -> leader = N; synced = 0; printf("a crash\n");
    EACH(i) { EACH(j) { staysRelated = !FOREIGN(i, j) || ONLY(i, j) & ran && ONLY(j, i) & ran;
      assert(staysRelated || overtook) } }; skip } /* (c) */
  :: d_step { COPIES && mishaps < MISHAPS && elections < ELECTIONS && d[0].epoch && !d[N].epoch ->
    copy(N, 0); printf("0 is copied\n") }
  :: leader == N && mishaps < MISHAPS && elections < ELECTIONS -> /* the operator replaces a disk */
    mishaps++; select(v : 0 .. N - 1); whole = whole & ~(1 << v); saw[v] = 0;
    if :: d_step { copy(v, N + 1); isOlder = isOlder && v; printf("%d is blank\n", v) }
    :: d_step { d[N].epoch -> copy(v, N); d[v].isClone = v > 0; isOlder = isOlder || !v;
      printf("%d gets the copy\n", v) } fi
  fi; skip;
  d_step { v = 0; heard = 0; epoch = 0; isFork = 0; j = 0; /* only recorded voters acknowledge */
    EACH(i) { j = j | (d[i].hasWrite && d[leader].memory[i] == d[leader].epoch) << i }
    acked = acked || leader < N && QUORUM(j) } } od
}
