/* The rule of lists: the voters change by restarts. Each leader has one of three lists, and reaches any of its
   voters, and with OBSERVERS any other server. README.md explains the rest. */
mtype = { None, Stored, Promise, Synced, Attempts, Meeting, Ahead };
#define ON(rule) (WITHOUT != rule)
#define LAST (N - 1)
#define IN(v, set) ((set) >> (v) & 1)
#define COUNT(set) (IN(0, set) + IN(1, set) + IN(2, set) + IN(3, set) + IN(4, set))
#define LIST(k) ((k) == 0 -> FIRST : ((k) == 1 -> SECOND : THIRD))
#define QUORUM(set, k) (2 * COUNT((set) & LIST(k)) > COUNT(LIST(k)))
#define MEETS(set, k) (!QUORUM(~(set), k))
#define LONGER(v) (2 * epoch[v] + IN(v, holders) > 2 * epoch[leader] + IN(leader, holders))
#define OF(test, set, ks, k) (!IN(k, ks) || test(set, k))
#define ALL(test, set, ks) (OF(test, set, ks, 0) && OF(test, set, ks, 1) && OF(test, set, ks, 2))

byte accepted[N], epoch[N], stored[N], holders, lost;
/* Ghosts: the leader that may still write, the last epoch that has served, and the epochs that a leader has entered. */
byte writerEpoch, writerList, served, entered;
bit isWritten, keepsWrites;

inline choose(set, from) { set = 0; for (i : 0 .. LAST) { if :: IN(i, from) -> set = set | 1 << i :: true fi } }
inline enter(v) { epoch[v] = next; stored[v] = lists; lost = lost & ~(1 << v); holders = holders & ~(1 << v) | IN(leader, holders) << v }

active proctype ensemble() {
  byte i, leader, own, heard, intact, latest, synced, told, next, lists, elections, mishaps;
  d_step { for (i : 0 .. LAST) { stored[i] = OBSERVERS || IN(i, FIRST); epoch[i] = stored[i]; accepted[i] = stored[i] }; writerEpoch = 1; served = 1 }
end: do
  :: elections < ELECTIONS -> atomic {
    elections++;
    select(own : 0 .. 2); select(leader : 0 .. LAST);
    choose(heard, (OBSERVERS -> 255 : LIST(own)));
    intact = heard & ~lost; latest = leader; next = 0;
    for (i : 0 .. LAST) {
      /* A leader ends if an intact voter has a longer history. */
end1: !IN(i, intact & LIST(own)) || !LONGER(i);
      /* An observer with a longer history is not intact, unless it has the same transactions. */
      intact = (ON(Ahead) && LONGER(i) && IN(i, holders) != IN(leader, holders) -> intact & ~(1 << i) : intact);
      latest = (IN(i, intact) && epoch[i] > epoch[latest] -> i : latest);
      next = (IN(i, heard) && accepted[i] >= next -> accepted[i] + 1 : next)
    }
    lists = (ON(Stored) -> stored[latest] : 0) | 1 << own;
end2: IN(leader, intact & LIST(own)) && epoch[leader] > 0 && QUORUM(heard, own);
end3: ALL(MEETS, intact, (ON(Meeting) -> lists : 1 << own)) && (!ON(Promise) || ALL(QUORUM, heard, lists));
    keepsWrites = !IN(next, entered); assert(keepsWrites);
    for (i : 0 .. LAST) { accepted[i] = (IN(i, heard) -> next : accepted[i]) }
    entered = entered | 1 << next;
    choose(synced, heard);
    if :: !ON(Attempts) -> lists = 1 << own :: else fi;
    for (i : 0 .. LAST) { if :: IN(i, synced) -> enter(i) :: else fi }
    if
    :: IN(leader, synced) && ALL(QUORUM, synced, (ON(Synced) -> lists : 1 << own)) ->
      keepsWrites = !isWritten || next < writerEpoch || IN(leader, holders); assert(keepsWrites);
      served = (next > served -> next : served);
      choose(told, synced);
      for (i : 0 .. LAST) { stored[i] = (IN(i, told) -> 1 << own : stored[i]) }
      if :: !isWritten -> writerEpoch = next; writerList = own :: true fi
    :: true
    fi;
    leader = 0; own = 0; heard = 0; intact = 0; latest = 0; synced = 0; told = 0; next = 0; lists = 0
  }
  :: !isWritten -> atomic {
    choose(heard, (OBSERVERS -> 255 : LIST(writerList)) & ~lost);
    for (i : 0 .. LAST) {
end4: !IN(i, heard) || accepted[i] == writerEpoch && epoch[i] == writerEpoch
    }
end5: QUORUM(heard, writerList);
    keepsWrites = served == writerEpoch; assert(keepsWrites);
    isWritten = 1; holders = heard; heard = 0
  }
  :: mishaps < MISHAPS -> atomic {
    mishaps++; select(i : 0 .. LAST);
    lost = lost | 1 << i; holders = holders & ~(1 << i); epoch[i] = 0; stored[i] = 0
  }
  od
}
