package recovery

import "time"

// A replicatedLog is a protocol that orders a fixed number of commands, and has no open-loop clients.
type replicatedLog struct {
	name  string
	modes []keys

	restrict func(*setting) // keeps a setting within the protocol's assumptions; may be nil
	timeout  func(setting) time.Duration
	params   func(commands int, timeout time.Duration) keys
	until    string // the property that ends a run
	// messages returns the textbook's number of messages for a run without faults that takes the given time.
	messages func(s setting, commands int, timeout, took time.Duration) float64
}

func replicatedLogs() []replicatedLog { return []replicatedLog{multiPaxos(), pbft()} }

func multiPaxos() replicatedLog {
	return replicatedLog{
		name:    "multi-paxos",
		modes:   []keys{{}, {"sources": 3}, {"alpha": 1}},
		timeout: func(s setting) time.Duration { return s.timeout(100*time.Millisecond, 3) },
		params: func(commands int, timeout time.Duration) keys {
			return keys{"commands": commands, "heartbeat": (timeout / 2).String()}
		},
		until: "all nodes learn all commands",
		messages: func(s setting, commands int, timeout, took time.Duration) float64 {
			if sources, ok := s.mode["sources"].(int); ok {
				commands *= sources
			}
			heartbeats := took.Seconds() * perSecond(timeout/2)
			return float64(s.nodes-1) * (2 + 3*float64(commands) + 2*heartbeats)
		},
	}
}

func pbft() replicatedLog {
	const replicas = 4
	return replicatedLog{
		name:  "pbft",
		modes: []keys{{}, {"checkpoint": 10}},
		restrict: func(s *setting) {
			s.nodes = replicas + 1
			s.loss = 0        // replicas do not retransmit
			s.fault = "pause" // a replica that has crashed stays silent
		},
		timeout: func(s setting) time.Duration { return s.timeout(80*time.Millisecond, 4) },
		params: func(commands int, timeout time.Duration) keys {
			return keys{"requests": commands, "timeout": timeout.String()}
		},
		until: "all clients are served",
		messages: func(_ setting, commands int, _, _ time.Duration) float64 {
			return float64(commands * (2*replicas*replicas - replicas + 1))
		},
	}
}

const lastCommandFigure = "the time of the last command in seconds"

// check applies the rules on messages and recovery to a setting. A fault may delay the last command by its length and a
// change of leader.
func (l replicatedLog) check(t *trial) {
	const commands = 90
	if l.restrict != nil {
		l.restrict(&t.setting)
	}
	timeout := l.timeout(t.setting)
	whole := period{0, 5 * time.Minute}
	runWith := func(faults ...keys) *run {
		return t.simulate(merged(t.world(whole.end), keys{
			"params": merged(t.mode, l.params(commands, timeout)),
			"until":  l.until,
			"faults": append([]keys{}, faults...),
		}), whole)
	}

	calm := runWith()
	took := calm.Result.Now.Sub(0)
	want := l.messages(t.setting, commands, timeout, took)
	t.atMost(textbookRule, calm, "the number of messages", calm.traffic.all, want, tolerance{share: 0.3})

	down := 4 * timeout
	pace := 3 * down // from one fault to the next
	first := 1
	if t.hitsLeader {
		first = 0
	}
	var faults []keys
	for k := range 3 {
		faults = append(faults, faultAt(t.fault, (first+k)%3, took/4+time.Duration(k)*pace, down))
	}
	recovered := runWith(faults[0])
	t.atMost(recoveryRule, recovered, lastCommandFigure, recovered.seconds(), took.Seconds(), tolerance{1, pace.Seconds()})
	inTurn := runWith(faults...)
	t.atMost(inTurnRule, inTurn, lastCommandFigure, inTurn.seconds(), took.Seconds(), tolerance{1, 3 * pace.Seconds()})
}

// seconds returns the length of the run.
func (r *run) seconds() float64 { return r.Result.Now.Sub(0).Seconds() }
