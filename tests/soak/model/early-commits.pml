/* Early commits: voter 0 leads one epoch, and offers its log to followers that leave, join again and lose disks. At any moment,
   an election can follow. Each log is a number: how many proposals of the epoch it has. README.md explains the rest. */
mtype = { None, LeaderLog, FollowerLog, Quorum, OtherLogs, Entered, Joining, LostDisk, Ending, Read, Vote };
#define ON(rule) (WITHOUT != rule)
#define LAST (N - 1)
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define QUORUM(count) (2 * (count) > N)
/* Votes compare the epoch first. */
#define HISTORY(v, length) ((WRITES + 1) * entered[v] + (length))
#define DOWN 0
#define JOINING 1
#define FOLLOWING 2

/* On the disks. */
byte logged[N];
bit entered[N], lost[N];
/* In the leader's memory. A leader that is ending commits no more. */
byte link[N], acked[N], offer[N], proposed, committed, newestOffer;
bit isEnding;
/* Ghost: the newest proposal that any member has applied, so that a client may know of it. */
byte applied;
bit keepsWrites, readsLatest;

inline commit(zxid) { committed = MAX(committed, zxid); applied = MAX(applied, committed) }
/* Counts the followers except one that have acknowledged a proposal. */
inline countAcks(zxid, except) { count = 0; for (i : 1 .. LAST) { count = count + (i != except && acked[i] >= zxid) } }
inline done() { i = 0; v = 0; count = 0; zxid = 0 }

active proctype ensemble() {
  byte i, v, count, zxid, mishaps;
  entered[0] = 1;
end: do
  :: d_step { !isEnding && proposed < WRITES -> proposed++; printf("0 proposes\n") }
  :: d_step { logged[0] < proposed -> logged[0]++; printf("0 logs\n") }
  :: d_step { isEnding = 1; printf("0 is ending\n") }
  :: d_step {
    !isEnding && committed < proposed; zxid = committed + 1; countAcks(zxid, 0);
    if :: QUORUM(count + (logged[0] >= zxid)) -> commit(zxid); printf("0 commits\n") :: else fi;
    done()
  }
  :: atomic {
    select(v : 1 .. LAST);
    if
    :: link[v] != DOWN && logged[v] < proposed -> logged[v]++
    :: link[v] == JOINING -> link[v] = FOLLOWING; entered[v] = 1; lost[v] = 0
    :: link[v] == FOLLOWING -> acked[v] = logged[v]
    :: link[v] = DOWN
    :: mishaps < MISHAPS -> mishaps++; link[v] = DOWN; logged[v] = 0; entered[v] = 0; lost[v] = 1
    /* The leader makes an offer. */
    :: !isEnding && link[v] >= (ON(Entered) -> FOLLOWING : JOINING) ->
      zxid = (ON(LeaderLog) -> logged[0] : proposed);
      countAcks(zxid, v);
      if
      :: !ON(Quorum) || QUORUM(2 + (ON(OtherLogs) -> 0 : count)) -> offer[v] = zxid; newestOffer = MAX(newestOffer, zxid)
      :: else
      fi
    /* The follower commits it, also after the leader has lost the link. */
    :: !lost[v] -> applied = MAX(applied, (ON(FollowerLog) -> MIN(offer[v], logged[v]) : offer[v]))
    /* The follower joins, and its log is cut or extended to the leader's last commit. */
    :: link[v] == DOWN ->
      zxid = (!ON(Joining) -> 0 : (lost[v] && ON(LostDisk) -> offer[v] : MIN(offer[v], logged[v])));
      if :: !lost[v] && !isEnding -> commit(zxid) :: else fi;
      if
      :: zxid <= committed || isEnding && !ON(Ending) -> link[v] = JOINING; logged[v] = committed; acked[v] = 0; offer[v] = 0
      :: else
      fi
    fi;
    printf("%d has link %d, log %d, offer %d, and %d is applied\n", v, link[v], logged[v], offer[v], applied);
    done()
  }
  /* A linearizable read on the leader. It is answered from the earliest state that its wait allows. */
  :: d_step { readsLatest = MAX(committed, (ON(Read) -> newestOffer : 0)) >= applied; assert(readsLatest); readsLatest = 0 }
  /* Each candidate that a quorum of intact voters would support. A leader that backs off asks for less than its log. */
  :: d_step {
    zxid = MIN(logged[0], MAX(committed, (ON(Vote) -> newestOffer : 0)));
    for (v : 0 .. LAST) {
      count = HISTORY(v, logged[v]) >= HISTORY(0, zxid);
      for (i : 1 .. LAST) { count = count + (!lost[i] && HISTORY(v, logged[v]) >= HISTORY(i, logged[i])) }
      keepsWrites = lost[v] || !QUORUM(count) || logged[v] >= applied; assert(keepsWrites)
    }
    keepsWrites = 0; done()
  }
  od
}
