package recovery

import (
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/protocols/declare"
)

// An exception is a property of a protocol that explains an anomaly.
type exception struct {
	name     string
	explains func(setting, anomaly) bool
}

func exceptions() []exception {
	return []exception{
		{"reads wait for the next round of heartbeats", func(s setting, a anomaly) bool {
			// A read waits for the round in flight, and then for its own: at most one more round trip, after two. A round that
			// carries entries also waits for the followers' disks.
			isWithinARound := a.below(1.5) || a.got < a.want+milliseconds(s.roundTrip+s.disk)
			return s.protocol == "raft" && s.mode["reads"] == "read-index" && a.figure == readLatencyFigure && isWithinARound
		}},
		{"an entry that overtakes another is sent again", func(s setting, a anomaly) bool {
			isBounded := a.isLatency() && a.below(1.3) || a.figure == bytesFigure && a.below(1.5)
			return s.streamsLog() && s.reorders() && a.rule != recoveryRule && isBounded
		}},
		{"several elections in a row fail", func(s setting, a anomaly) bool {
			if !s.isRaft() || a.figure != outageFigure {
				return false
			}
			longestElection := 2 * ourRaft().timeout(s).Seconds()
			elections := a.run.terms.begun(a.outage)
			// In etcd's library, a candidate with a shorter log restarts the timer of the server that rejects it. With two
			// servers left, most elections then fail, so a long series is no surprise.
			isPlausible := elections <= 8 || s.protocol == "etcdraft"
			return elections > 2 && isPlausible && a.got < (elections+1)*longestElection
		}},
		{"the library assumes ordered links, and resends its window for each message that is overtaken", func(s setting, a anomaly) bool {
			// The library is not ours to change. Only these resends can fill a link that is otherwise at most half full.
			isTraffic := a.figure == bytesFigure || a.figure == messagesFigure
			overtaken := s.reorders() && s.rate*s.jitter*s.roundTrip.Seconds() >= 1
			return s.protocol == "etcdraft" && overtaken && (isTraffic || s.bandwidth > 0)
		}},
		{"the library sends its window many times after a lost message", func(s setting, a anomaly) bool {
			if s.protocol != "etcdraft" || s.loss == 0 {
				return false
			}
			if s.bandwidth > 0 && a.run.etcd.maxResent() > s.bandwidth/2 { // the load may need the other half
				return true
			}
			// A few losses decide the bytes of a period. Without the copies, the figure must be within its tolerance.
			a.got *= 1 - a.run.etcd.resent/a.run.traffic.bytes
			return a.figure == bytesFigure && a.below(1.2)
		}},
		{"one message fills the link for longer than an election timeout", func(s setting, a anomaly) bool {
			// The heartbeats wait behind a snapshot or a batch of max-message bytes, so the follower starts an election.
			if s.protocol != "etcdraft" || s.bandwidth == 0 || a.rule != recoveryRule && a.rule != inTurnRule {
				return false
			}
			return a.run.etcd.largest/s.bandwidth > etcdRaft().timeout(s).Seconds()
		}},
		{"the library sends its backlog again for each response to a heartbeat", func(s setting, a anomaly) bool {
			// A paused server responds to all of its heartbeats at once, and a slow link takes long to carry the copies.
			isCatchingUp := a.figure == behindFigure || a.figure == bytesFigure
			return s.protocol == "etcdraft" && s.fault == "pause" && s.bandwidth > 0 && a.rule == recoveryRule && isCatchingUp
		}},
		{"the library announces each commit in a message of its own", func(s setting, a anomaly) bool {
			// Each follower acknowledges that too.
			extra := 2 * float64(s.nodes-1) * (1 - s.reads)
			return s.protocol == "etcdraft" && a.rule == textbookRule && a.figure == messagesFigure && a.got <= a.want+extra
		}},
		{"entries wait while the window is full", func(s setting, a anomaly) bool {
			const window = 16
			inFlight := s.rate * (s.roundTrip + s.disk).Seconds()
			return s.isRaft() && !s.has("window") && inFlight > window && a.rule == textbookRule && a.isLatency() && a.below(1.3)
		}},
		{"concurrent writes are kept as siblings", func(s setting, a anomaly) bool {
			// Their number also varies over time, since a sticky client moves to another coordinator after each timeout.
			hasVaried := a.rule == recoveryRule && a.figure == bytesFigure && a.below(1.3)
			// A key has a sibling for each write in flight, which takes two round trips. A tenth of the load has a tenth as many.
			concurrent := s.rate * (1 - s.reads) / float64(s.keyCount) * 2 * s.roundTrip.Seconds()
			growth := max(2, (1+concurrent)/(1+concurrent/10))
			return s.mode["versions"] == "vector" && (hasVaried || a.rule == loadRule && a.below(growth))
		}},
		{"siblings fill a narrow link", func(s setting, a anomaly) bool {
			// Each write that is retried during a crash adds a sibling, so the messages of a few hot keys outgrow the link.
			concurrent := s.rate * (1 - s.reads) / float64(s.keyCount) * 2 * s.roundTrip.Seconds()
			return s.mode["versions"] == "vector" && s.bandwidth > 0 && concurrent > 1 && a.figure == outageFigure && a.below(4)
		}},
		{"disk writes are committed in groups", func(s setting, a anomaly) bool {
			return (s.protocol == "quorum" || s.protocol == "abd") && s.disk > 0 && a.rule == textbookRule && a.isLatency() && a.below(2)
		}},
		{"the coordinator makes its timestamp durable first", func(s setting, a anomaly) bool {
			// That is a second disk write, and each of the two may wait for a group commit.
			return s.protocol == "abd" && a.rule == textbookRule && a.figure == writeLatencyFigure && a.got < a.want+milliseconds(3*s.disk)
		}},
		{"one resend timer spans both phases", func(s setting, a anomaly) bool {
			// Clients that have moved to one coordinator share its ordered links, where a message waits for slower ones. The
			// timer then fires just before the second phase ends, and that phase is sent twice.
			mayOutlast := 4*s.longestDelay() > abdResend(s)
			isTraffic := a.figure == bytesFigure || a.figure == messagesFigure
			return s.protocol == "abd" && mayOutlast && a.rule == recoveryRule && isTraffic && a.below(1.5)
		}},
		{"the new leader is in another region", func(s setting, a anomaly) bool {
			// A full window batches the entries, so the messages per entry depend on the leader's round trips. On average,
			// those of one region are less than twice those of another.
			isTraffic := a.figure == bytesFigure || a.figure == messagesFigure
			return s.isRaft() && s.regions && a.rule == recoveryRule && isTraffic && a.below(2)
		}},
		{"a backup that keeps confirming stays in the view, however late its confirmations are", func(s setting, a anomaly) bool {
			if s.protocol != "primary-backup" || s.gray.target != onFollower {
				return false
			}
			onlyDelays := s.gray.kind == slowProcessor || s.gray.kind == slowLink || s.gray.kind == slowDisk
			keepsConfirming := onlyDelays && s.gray.step <= primaryBackup().timeout(s)
			return a.rule == followerRule && keepsConfirming
		}},
		{"with naive failover, a slow backup promotes itself", func(s setting, a anomaly) bool {
			// It hears the primary too late, and the service then has a slow primary, which nothing replaces.
			hadTwoPrimaries := slices.ContainsFunc(a.run.Measures, func(m result.Measure) bool { return m.Name == declare.TwoPrimaries && m.Value > 0 })
			return s.mode["failover"] == "naive" && a.rule == followerRule && hadTwoPrimaries
		}},
		{"a slow backup that the mode lets lag is needed after a crash", func(s setting, a anomaly) bool {
			return s.protocol == "primary-backup" && s.gray.target == onFollower && a.rule == debtRule && s.has("replication")
		}},
		{"each retry is a write, and a serial disk syncs the backlog one write at a time", func(s setting, a anomaly) bool {
			// The retries take most of the disk, so the backlog drains slowly. When the measured period ends, it must be gone,
			// and the replicas must have caught up.
			writesEachRetry := s.protocol == "kv" || s.protocol == "primary-backup"
			isAfterGray := a.rule == recoveryRule && a.run.traffic.period == afterGray
			isAtTheEnd := a.figure == backlogFigure || a.figure == behindFigure
			const longQueue = 10
			return writesEachRetry && s.sync == "serial" && isAfterGray && !isAtTheEnd && a.run.inherited.longest > longQueue
		}},
		{"each message of a large window waits for a sync of its own", func(s setting, a anomaly) bool {
			window, _ := s.mode["window"].(int)
			return s.protocol == "raft" && a.rule == debtRule && time.Duration(window)*mildStep > allowedDebt
		}},
	}
}

func (s setting) isRaft() bool { return strings.HasSuffix(s.protocol, "raft") }

// streamsLog reports whether the protocol sends log entries without waiting for acknowledgments.
func (s setting) streamsLog() bool { return s.isRaft() || s.protocol == "primary-backup" }

func (a anomaly) isLatency() bool {
	return a.figure == readLatencyFigure || a.figure == writeLatencyFigure
}

// below reports whether the figure is less than the given multiple of the wanted value.
func (a anomaly) below(factor float64) bool { return a.got < factor*a.want }
