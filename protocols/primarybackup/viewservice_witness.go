package primarybackup

import (
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// witness is one member of a replicated view service. The witnesses elect a leader, which runs the [Service] and keeps its
// register on a majority, as in Paxos. The register is small, so every message has all of it, and there is no log. To the
// Service, an election is a restart.
//
// As in etcd, a witness campaigns only if a majority has lost its leader too (pre-vote), and a leader that does not hear from a
// majority steps down (check-quorum). Otherwise one bad link could restart the Service again and again.
type witness struct {
	cfg      Config
	disk     witnessState
	election sim.Timer
	loyalTo  sim.Local // until then, it takes its leader to be alive

	term
}

// term is a witness's attempt to lead. It is zero for a follower.
type term struct {
	supporters []sim.NodeID // in the pre-vote; it includes this witness
	highest    uint64       // the highest ballot that they have promised

	ballot    uint64 // 0 until the pre-vote is won
	voters    []sim.NodeID
	latest    accept   // the latest among the votes, and then the last one sent
	confirmed []uint64 // by witness: the last round that it has accepted; nil until the election is won
	committed uint64   // the last round that a majority has accepted
	waiting   []held   // in the order of their rounds
	service   *Service // nil until a majority has accepted a round
}

// witnessState is a witness's durable state.
type witnessState struct {
	Count    uint64 // of the writes
	Promised uint64 // a ballot
	Accepted accept
}

// held is a message of the Service that waits until a majority has accepted a round.
type held struct {
	round   uint64
	to      sim.NodeID
	message sim.Message
}

// Timer tags.
type (
	leaderless struct{}
	heartbeat  struct{ ballot uint64 }
)

// Init starts a member of the replicated view service as a follower, from the latest state among its rotating disk
// keys.
func (w *witness) Init(env *sim.Env) {
	w.disk.Accepted.Register = register{View: w.cfg.firstView(), Issued: firstViewNumber}
	for i := range uint64(slotCount) {
		v, _ := env.Recall(slotKey("witness ", i, slotCount))
		if state, ok := v.(witnessState); ok && state.Count > w.disk.Count {
			w.disk = state
		}
	}
	// The primary has no lease until the first election, so that comes soon. Any witness may win it.
	w.loyalTo = env.Now() // it knows no live leader, so it supports any pre-vote
	w.election = env.After(env.Rand().Duration(0, w.cfg.WitnessTimeout/4), leaderless{})
}

// Timeout starts a pre-vote if no leader has been heard, or sends the leader's heartbeat. Other timers belong to the
// Service.
func (w *witness) Timeout(env *sim.Env, tag any) {
	switch tag := tag.(type) {
	case leaderless:
		w.becomeFollower(env)
		w.resetElectionTimer(env)
		w.supporters = []sim.NodeID{env.ID()} // it supports its own pre-vote
		w.cfg.tellWitnesses(env, preVote{})
	case heartbeat:
		if tag.ballot == w.ballot { // otherwise the timer is left over from an earlier term as leader
			w.sendHeartbeat(env)
		}
	default:
		if w.service != nil {
			w.service.Timeout(env, tag)
		}
	}
}

// Receive handles the messages of elections and of replication, and passes the rest to the Service if this witness
// leads.
func (w *witness) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case preVote:
		hasLostLeader := env.Now() >= w.loyalTo
		if hasLostLeader && from != env.ID() { // the sender has counted itself already
			env.Send(from, support{w.disk.Promised})
		}
	case support:
		w.onSupport(env, from, m)
	case campaign:
		w.onCampaign(env, from, m)
	case vote:
		w.onVote(env, from, m)
	case accept:
		w.onAccept(env, from, m)
	case accepted:
		w.onAccepted(env, from, m)
	case kv.Request:
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.NotLeader, Leader: w.view().Primary})
	default:
		if w.service != nil {
			w.service.Receive(env, from, m)
		} else if w.cfg.Bug == LeaseWithoutMajority {
			w.grantAlone(env, from, m)
		}
	}
}

// grantAlone is the planted bug LeaseWithoutMajority: a follower renews a lease from its own copy of the view, which
// may be out of date.
func (w *witness) grantAlone(env *sim.Env, from sim.NodeID, m sim.Message) {
	view := w.view()
	if ping, ok := m.(Ping); ok && from == view.Primary && ping.Promised == view.Number {
		env.Send(from, Pong{view, ping.Sent, w.cfg.Lease > 0})
	}
}

// onSupport counts a pre-vote. With a majority, the witness campaigns with a ballot above all that its supporters have
// promised (phase 1a of Paxos).
func (w *witness) onSupport(env *sim.Env, from sim.NodeID, m support) {
	isInPreVote := w.supporters != nil
	if !isInPreVote || slices.Contains(w.supporters, from) {
		return
	}
	w.supporters = append(w.supporters, from)
	w.highest = max(w.highest, m.Promised, w.disk.Promised)
	if !w.cfg.isMajority(len(w.supporters)) {
		return
	}
	witnesses := uint64(w.cfg.Witnesses)
	ballot := (w.highest/witnesses+1)*witnesses + uint64(env.ID()) // no other witness uses this number
	w.promise(env, ballot)
	w.ballot = ballot
	w.latest = w.disk.Accepted
	w.cfg.tellWitnesses(env, campaign{ballot})
}

// onCampaign promises a ballot, unless a higher one is promised, and replies with the view service's state that this
// witness last accepted (phase 1b of Paxos).
func (w *witness) onCampaign(env *sim.Env, from sim.NodeID, m campaign) {
	if m.Ballot >= w.disk.Promised {
		w.promise(env, m.Ballot)
		env.Send(from, vote{m.Ballot, w.disk.Accepted})
	}
}

// onVote counts a vote for this witness's ballot. With a majority, the witness leads. It adopts the latest register
// (the view service's state) among the votes, and sends that under its own ballot (phase 2a of Paxos).
func (w *witness) onVote(env *sim.Env, from sim.NodeID, m vote) {
	if m.Ballot != w.ballot || w.hasWon() || slices.Contains(w.voters, from) {
		return
	}
	w.voters = append(w.voters, from)
	// A register that a majority has accepted is in one of the votes, since majorities intersect. Adopting an older one
	// could undo a view that is in effect.
	if m.Accepted.after(w.latest) {
		w.latest = m.Accepted
	}
	if w.cfg.isMajority(len(w.voters)) {
		w.latest = accept{Ballot: w.ballot, Register: w.latest.Register}
		w.confirmed = make([]uint64, w.cfg.Witnesses) // the last round that each witness has accepted; hasWon is now true
		w.resetElectionTimer(env)
		w.sendHeartbeat(env)
	}
}

// hasWon reports whether a majority has voted for this witness's ballot.
func (w *witness) hasWon() bool { return w.confirmed != nil }

// onAccept stores the leader's register (the view service's state), unless a higher ballot is promised, and confirms
// the round once the register is durable (phase 2b of Paxos). A heartbeat repeats the stored register, and needs no
// write.
func (w *witness) onAccept(env *sim.Env, from sim.NodeID, m accept) {
	if m.Ballot < w.disk.Promised {
		return
	}
	w.promise(env, m.Ballot)
	if from != env.ID() { // a leader's own message must not keep it in power (check-quorum)
		w.supporters = nil // give up any pre-vote
		w.noteLeaderAlive(env)
	}
	old := w.disk.Accepted
	isHeartbeat := m.Ballot == old.Ballot && m.Register.Count == old.Register.Count
	if m.after(old) && !isHeartbeat {
		w.disk.Accepted = m
		w.persistState(env)
	}
	env.Send(from, accepted{m.Ballot, m.Round})
}

// onAccepted counts a witness's confirmation of a round, which is one broadcast of the leader's state. When a majority
// has a new round, the leader starts the Service if need be, and releases the messages that waited for that round.
func (w *witness) onAccepted(env *sim.Env, from sim.NodeID, m accepted) {
	// A witness that has lost its disk may campaign with a ballot again, and get replies to its earlier use of that ballot.
	if m.Ballot != w.ballot || !w.hasWon() {
		return
	}
	w.confirmed[from] = max(w.confirmed[from], m.Round)
	committed := w.majorityRound()
	if committed <= w.committed {
		return
	}
	w.committed = committed
	w.noteLeaderAlive(env) // a majority follows this leader, so it need not step down (check-quorum)
	if w.service == nil {
		w.startService(env)
	}
	w.releaseWaiting(env, committed)
}

// majorityRound returns the highest round that a majority of the witnesses has accepted.
func (w *witness) majorityRound() uint64 {
	rounds := make([]uint64, 0, 7) // a constant capacity keeps the usual sizes on the stack
	rounds = append(rounds, w.confirmed...)
	slices.Sort(rounds)
	return rounds[(w.cfg.Witnesses-1)/2]
}

// releaseWaiting delivers the Service's messages that waited for a majority to accept a round up to committed.
func (w *witness) releaseWaiting(env *sim.Env, committed uint64) {
	for len(w.waiting) > 0 && w.waiting[0].round <= committed {
		h := w.waiting[0]
		w.waiting = w.waiting[1:]
		if h.to == env.ID() { // call directly, since a message to itself could arrive in a later term
			w.service.Receive(env, h.to, h.message)
		} else {
			env.Send(h.to, h.message)
		}
	}
}

// startService runs the view service on this newly elected leader, and asks all replicas to ping it. An earlier leader
// may have granted a lease until just before this election.
func (w *witness) startService(env *sim.Env) {
	w.service = &Service{cfg: w.cfg, host: w}
	const mayHaveGranted = true
	w.service.resume(env, w.latest.Register, mayHaveGranted)
	for id := w.cfg.firstReplica(); id < w.cfg.Servers; id++ {
		env.Send(sim.NodeID(id), elected{})
	}
}

// sendHeartbeat starts a round, and sets the timer for the next heartbeat.
func (w *witness) sendHeartbeat(env *sim.Env) {
	const beatsPerTimeout = 3
	env.After(w.cfg.WitnessTimeout/beatsPerTimeout, heartbeat{w.ballot})
	w.startRound(env)
}

// startRound sends the register to all witnesses, including this one, under the next round number.
func (w *witness) startRound(env *sim.Env) {
	w.latest.Round++
	w.cfg.tellWitnesses(env, w.latest)
}

// sendOnceAccepted sends a message when a majority has the register, and so has confirmed that this witness still leads.
func (w *witness) sendOnceAccepted(env *sim.Env, to sim.NodeID, m sim.Message) {
	w.startRound(env)
	w.waiting = append(w.waiting, held{w.latest.Round, to, m})
}

// promise refuses lower ballots from now on. The handler's later messages wait until that is durable.
func (w *witness) promise(env *sim.Env, ballot uint64) {
	if ballot > w.disk.Promised {
		w.becomeFollower(env)
		w.resetElectionTimer(env)
		w.disk.Promised = ballot
		w.persistState(env)
	}
	env.Barrier() // an earlier handler may still be writing the same promise
}

// becomeFollower gives up any attempt to lead.
func (w *witness) becomeFollower(env *sim.Env) {
	if w.service != nil {
		env.Cancel(w.service.silence)
	}
	w.term = term{}
}

// noteLeaderAlive postpones this witness's election, and makes it ignore pre-votes for one WitnessTimeout.
func (w *witness) noteLeaderAlive(env *sim.Env) {
	w.loyalTo = env.Now() + sim.Local(w.cfg.WitnessTimeout)
	w.resetElectionTimer(env)
}

// resetElectionTimer restarts the election timer. As in Raft, the timeout is random, so that witnesses rarely campaign
// at once.
func (w *witness) resetElectionTimer(env *sim.Env) {
	env.Cancel(w.election)
	w.election = env.After(env.Rand().Duration(w.cfg.WitnessTimeout, 2*w.cfg.WitnessTimeout), leaderless{})
}

// persistState writes the witness's durable state to the next of its rotating keys.
func (w *witness) persistState(env *sim.Env) {
	w.disk.Count++
	if w.cfg.Bug != ViewNotPersisted {
		env.Persist(slotKey("witness ", w.disk.Count, slotCount), w.disk)
	}
}

// view returns the last view that the witness has accepted, which may not be in effect yet.
func (w *witness) view() View { return w.disk.Accepted.Register.View }

// Clone returns an independent copy.
func (w *witness) Clone() sim.Process {
	c := *w
	c.supporters = slices.Clone(w.supporters)
	c.voters = slices.Clone(w.voters)
	c.confirmed = slices.Clone(w.confirmed)
	c.waiting = slices.Clone(w.waiting)
	if w.service != nil {
		c.service = w.service.Clone().(*Service)
		c.service.host = &c // the copied Service must point to the copied witness
	}
	return &c
}

// maxWitnesses is more than real clusters have.
const maxWitnesses = 9

// tellWitnesses sends a message to every node of the view service, whether it has one node or several.
func (c *Config) tellWitnesses(env *sim.Env, m sim.Message) {
	for id := range sim.NodeID(c.firstReplica()) {
		env.Send(id, m)
	}
}

// isMajority reports whether this many witnesses are a majority of the view service's nodes, whose number is
// firstReplica.
func (c *Config) isMajority(witnesses int) bool { return 2*witnesses > c.firstReplica() }

// holdsForMajority reports whether a condition holds for a majority of the witnesses.
func (c *Config) holdsForMajority(holds func(sim.NodeID) bool) bool {
	count := 0
	for id := range sim.NodeID(c.firstReplica()) {
		if holds(id) {
			count++
		}
	}
	return c.isMajority(count)
}
