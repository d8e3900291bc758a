package outage

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"lightcone/internal/setup/voting"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// timeoutBelowRoundTrip names the cause for both the protocol's timeouts and those of the clients.
const timeoutBelowRoundTrip = "a timeout below the round trip"

const messageLoss = "message loss"

const overloadedProcessor = "an overloaded processor"

// cause returns the first cause that the end of the run shows. A queue comes before the late responses that it explains.
func (s *Service) cause() Cause {
	return s.firstCause(
		s.leaderCannotReceive,
		s.lastingCause,
		s.finalSlowdown,
		s.fullLink,
		s.busyProcessor,
		s.busyDisk,
		s.lateResponses,
		s.shortProtocolTimeouts,
		s.lossyNetwork,
		func() Cause { return s.lossOrDelay(s.End - 1) },
		s.neverLed,
	)
}

// lastingCause returns a cause from which no service recovers by itself.
func (s *Service) lastingCause() Cause {
	return s.firstCause(s.Lacking, s.inaccessible, s.shortClientTimeout)
}

func (s *Service) firstCause(causes ...func() Cause) Cause {
	if s.View == nil {
		return Cause{}
	}
	for _, cause := range causes {
		if c := cause(); c.Name != "" {
			return c
		}
	}
	return Cause{}
}

func causeOf(name, format string, args ...any) Cause {
	return Cause{Name: name, Detail: fmt.Sprintf(format, args...)}
}

// neverLed returns a cause if no server leads, and the service has been down from the start.
func (s *Service) neverLed() Cause {
	r := s.Record.Report
	wasNeverUp := r != nil && len(r.Outages) == 1 && r.Outages[0].Begun && r.Outages[0].Open
	hasSuccess := slices.ContainsFunc(s.History, func(op check.Operation) bool { return op.Outcome == check.OK })
	if s.Role == "" || !wasNeverUp || hasSuccess || len(s.View.Holders(s.Role)) > 0 {
		return Cause{}
	}
	return Cause{Name: "no " + s.Role + " was ever established"}
}

// leaderCannotReceive returns a cause if the leader's heartbeats keep it in its role, while too few responses reach it.
func (s *Service) leaderCannotReceive() Cause {
	v := *s.View
	if s.Role == "" || s.canServe() {
		return Cause{}
	}
	holders := slices.DeleteFunc(v.Holders(s.Role), func(id sim.NodeID) bool { return !v.Works(id) })
	if len(holders) != 1 {
		return Cause{}
	}
	leader := holders[0]
	hearing := s.servers(func(id sim.NodeID) bool { return id != leader && v.Works(id) && v.Delivers(leader, id) })
	unheard := slices.DeleteFunc(slices.Clone(hearing), func(id sim.NodeID) bool { return v.Delivers(id, leader) })
	needed := max(cmp.Or(s.Instance.QuorumSizes.Commit, s.Instance.Majority)-1, 1)
	if len(hearing) < needed || len(hearing)-len(unheard) >= needed {
		return Cause{}
	}
	cause := causeOf("the "+s.Role+" cannot receive", "%v hears nothing from %s, which still hear it", leader, declare.NodeList(unheard))
	if s.Instance.Leadership != nil {
		cause.Detail += "; check-quorum would make it step down"
	}
	return cause
}

// Lacking returns what the servers lack: a quorum, or whatever the protocol names.
func (s *Service) Lacking() Cause {
	in, v := s.Instance, *s.View
	working := s.servers(v.Works)
	switch {
	case len(working) == 0:
		return Cause{Name: "no server is running"}
	case s.canServe(), in.Serving != nil && in.Serving(v):
		return Cause{}
	}
	if in.Lacks != nil {
		if name, detail := in.Lacks(v); name != "" {
			return Cause{Name: name, Detail: detail}
		}
	}
	if in.Progress != nil && in.Progress.Enough(v, v.Reaches) {
		return Cause{}
	}
	if in.Voters == nil {
		return s.noQuorum(voting.Voters(s.Servers, nil), cmp.Or(in.FixedQuorum(s.Servers), in.Majority))
	}
	for _, voters := range in.Voters(v) {
		if c := s.noQuorum(voters, in.QuorumSizes.ForProgress(len(voters))); c.Name != "" {
			return c
		}
	}
	return Cause{}
}

// noQuorum returns a cause if no voter reaches as many voters as a decision needs.
func (s *Service) noQuorum(voters []sim.NodeID, need int) Cause {
	v := *s.View
	working := s.servers(func(id sim.NodeID) bool { return v.Works(id) && slices.Contains(voters, id) })
	most := 0
	for _, from := range working {
		most = max(most, voting.Count(working, func(to sim.NodeID) bool { return v.Reaches(from, to) }))
	}
	noun := "server"
	if len(voters) < s.Servers {
		noun = "voter"
	}
	takes := fmt.Sprintf("it takes %d of the %d %ss", need, len(voters), noun)
	if len(voters) == 1 {
		takes = "it takes the only " + noun
	}
	switch {
	case most >= need:
		return Cause{}
	case len(working) == 0:
		return causeOf("no quorum", "%s, and no %s is running", takes, noun)
	case most == len(working):
		return causeOf("no quorum", "%s, and only %s running", takes, isOrAre(working))
	}
	return causeOf("no quorum", "%s, and no %s reaches more than %d, counting itself", takes, noun, most)
}

func isOrAre(ids []sim.NodeID) string {
	if len(ids) == 1 {
		return declare.NodeList(ids) + " is"
	}
	return declare.NodeList(ids) + " are"
}

// inaccessible returns a cause if faults keep the clients from every server that could serve them.
func (s *Service) inaccessible() Cause {
	v := *s.View
	if s.canServe() || v.Nodes() == s.Servers {
		return Cause{}
	}
	isLinked := func(server sim.NodeID) bool {
		for client := s.Servers; client < v.Nodes(); client++ {
			if v.Linked(server, sim.NodeID(client)) {
				return true
			}
		}
		return false
	}
	if slices.ContainsFunc(s.servers(v.Works), isLinked) {
		return Cause{}
	}
	return causeOf("clients are cut off", "no client can reach a running server")
}

// shortClientTimeout returns a cause if the clients give up before even the nearest server can respond.
func (s *Service) shortClientTimeout() Cause {
	if len(s.Waits) == 0 || kv.CountsOf(*s.View).Late == 0 {
		return Cause{}
	}
	trips, _ := s.roundTrips(s.someClients(), s.someServers())
	if len(trips) == 0 || trips[0] <= s.Timeout {
		return Cause{}
	}
	return causeOf(timeoutBelowRoundTrip, "%s is %v, and a round trip to a server takes at least %v", s.Limit, s.Timeout, brief.Time(trips[0]))
}

// lateResponses returns a cause if most failed operations were answered after their clients had given up.
func (s *Service) lateResponses() Cause {
	if s.HeldBack(s.End).Name != "" && s.Record.Clients.IsTimeoutAmple() { // the network is to blame, and not the timeout
		return Cause{}
	}
	failed := 0
	for i, w := range s.Waits {
		if s.History[i].Outcome != check.OK && !w.UnderWay {
			failed++
		}
	}
	late := kv.CountsOf(*s.View).TooLate
	if silent := s.finalSilence(anyOperation); s.isBeyondChance(silent, s.recovery()) {
		// Only the silence needs a cause. An earlier pause leaves late responses too, at most one for each attempt.
		failed = silent.operations
		late -= s.attemptsFailedBefore(silent.lastSuccess)
	}
	if !s.canServe() || 2*late <= failed {
		return Cause{}
	}
	return causeOf("responses come too late", "the servers respond after the clients have given up, and %s is %v", s.Limit, s.Timeout)
}

// attemptsFailedBefore estimates the attempts that timed out, among the operations that began before a time.
func (s *Service) attemptsFailedBefore(t sim.Time) int {
	attempts := 0
	for i, w := range s.Waits {
		timedOut := s.History[i].Outcome != check.OK || s.Timeout > 0 && w.Length() >= s.Timeout
		if timedOut && w.From < t {
			attempts += s.failuresIn(min(w.Until, t).Sub(w.From), false)
		}
	}
	return attempts
}

// shortProtocolTimeouts returns a cause if most round trips between servers take longer than the protocol's timeouts allow.
func (s *Service) shortProtocolTimeouts() Cause {
	progress := s.Instance.Progress
	if progress == nil || progress.Hears == 0 || s.isImpaired() {
		return Cause{}
	}
	trips, _ := s.roundTrips(s.someServers(), s.someServers())
	allowed := 2 * progress.Hears
	if len(trips) == 0 || trips[len(trips)/2] <= allowed {
		return Cause{}
	}
	return causeOf(timeoutBelowRoundTrip, "a round trip between servers takes %v, which is too slow for the protocol's timeouts (they allow %v)",
		brief.Time(trips[len(trips)/2]), allowed)
}

// isImpaired reports whether a partition or another fault affects the running servers, and may be the true cause.
func (s *Service) isImpaired() bool {
	v := *s.View
	working := s.servers(v.Works)
	isCutOff := func(id sim.NodeID) bool { return v.Reached(id, s.Servers) < len(working) }
	return len(v.Degradations()) > 0 || slices.ContainsFunc(working, isCutOff)
}

// lossyNetwork returns a cause if most round trips between clients and servers are lost.
func (s *Service) lossyNetwork() Cause {
	trips, lost := s.roundTrips(s.someClients(), s.someServers())
	if lost <= 3*len(trips) {
		return Cause{}
	}
	return causeOf(messageLoss, "the network loses most requests or their responses")
}

// busyProcessor returns a cause if a processor was saturated, and messages still wait for it.
func (s *Service) busyProcessor() Cause {
	for _, id := range s.servers(s.View.Works) {
		if usage, _ := s.View.Usage(id); s.Saturated && usage.Queued > 0 {
			return causeOf(overloadedProcessor, "messages are still queued at %v", id)
		}
	}
	return Cause{}
}

// fullLink returns a cause if the longest queue of a link delays messages beyond a timeout, or if queues drop many.
func (s *Service) fullLink() Cause {
	if s.Links == nil || s.Links.used == nil {
		return Cause{}
	}
	from, to, wait := s.longestQueue()
	tolerated := s.Timeout / 2
	if progress := s.Instance.Progress; progress != nil && progress.Hears > 0 && int(from) < s.Servers && int(to) < s.Servers {
		tolerated = min(tolerated, 2*progress.Hears)
	}
	if wait > tolerated {
		return causeOf("a full link", "messages from %v to %v wait %v for network.bandwidth", from, to, brief.Time(wait))
	}
	// A processor drops messages for the same Cause.
	stats := s.View.Stats()
	if dropped := stats.Dropped[sim.Overflow]; !s.Saturated && dropped > stats.Sent/10 {
		return causeOf("a full link", "network.queue dropped %d of %d messages", dropped, stats.Sent)
	}
	return Cause{}
}

// longestQueue returns the link between running nodes on which a message would wait longest at the end of the run.
func (s *Service) longestQueue() (from, to sim.NodeID, wait time.Duration) {
	loaded, empty := cloned(s.Links.used), cloned(s.Network)
	nodes := append(s.someServers(), s.someClients()...)
	for _, a := range nodes {
		for _, b := range nodes {
			withQueue, arrives := s.probe(loaded, a, b, 0)
			without, _ := s.probe(empty, a, b, 0)
			if arrives && withQueue-without > wait {
				from, to = a, b
				wait = withQueue - without
			}
		}
	}
	return from, to, wait
}

// roundTrips samples the network without any load. It returns the round trips in increasing order, and the number lost.
func (s *Service) roundTrips(from, to []sim.NodeID) (trips []time.Duration, lost int) {
	const samples = 20
	for k := range uint64(samples) {
		net := cloned(s.Calm) // a FIFO link would hold each sample back behind the earlier ones
		for i, a := range from {
			for _, b := range to {
				if a == b || slices.Contains(from[:i], b) {
					continue
				}
				there, arrives := s.probe(net, a, b, k)
				back, returns := s.probe(net, b, a, k)
				if arrives && returns {
					trips = append(trips, there+back)
				} else {
					lost++
				}
			}
		}
	}
	sort.SliceStable(trips, func(i, j int) bool { return trips[i] < trips[j] })
	return trips, lost
}

// probe returns the delay of a small message at the end of the run. The same k gives the same random choices.
func (s *Service) probe(net sim.Network, from, to sim.NodeID, k uint64) (delay time.Duration, arrives bool) {
	seed := s.View.Seed()
	random := sim.NewRand(seed, sim.ForStudy, uint64(from), uint64(to), k)
	packet := sim.Packet{Seed: seed, Now: s.End, From: from, To: to, K: k, Message: kv.Request{}}
	for _, c := range net.Route(nil, &packet, &random) {
		if c.Cause == sim.Delivered {
			return c.Delay, true
		}
	}
	return 0, false
}

// maxProbed limits the number of servers, and of clients, between which the network is sampled.
const maxProbed = 16

// someServers returns the first servers that are running.
func (s *Service) someServers() []sim.NodeID {
	ids := s.servers(s.View.Works)
	return ids[:min(len(ids), maxProbed)]
}

// someClients returns the first clients.
func (s *Service) someClients() (ids []sim.NodeID) {
	for id := s.Servers; id < min(s.View.Nodes(), s.Servers+maxProbed); id++ {
		ids = append(ids, sim.NodeID(id))
	}
	return ids
}

// servers returns the servers that satisfy a condition.
func (s *Service) servers(is func(sim.NodeID) bool) (ids []sim.NodeID) {
	for id := range sim.NodeID(s.Servers) {
		if is(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (s *Service) isAccessibleAt(server sim.NodeID) bool { return s.View.Accessible(server, s.Servers) }

// isAccessible reports whether any server can respond to a client.
func (s *Service) isAccessible() bool { return len(s.servers(s.isAccessibleAt)) > 0 }

// Links is a network that gives access to its queues after a run, and costs nothing during the run.
type Links struct {
	sim.Network
	used sim.Network // the world's copy
}

// CloneNetwork returns the copy that a new world uses, and remembers it.
func (l *Links) CloneNetwork() sim.Network {
	l.used = cloned(l.Network)
	return l.used
}

func cloned(n sim.Network) sim.Network {
	if c, ok := n.(sim.NetworkCloner); ok {
		return c.CloneNetwork()
	}
	return n
}
