package recovery

import (
	"time"

	"lightcone/sim"
)

// A store says how to run a key-value protocol, and what the textbook expects of it.
type store struct {
	name  string
	modes []keys

	// restrict keeps a setting within the protocol's assumptions. It may be nil.
	restrict func(*setting)
	// timeout returns the time after which a silent server is replaced. It is nil if no server ever is.
	timeout func(setting) time.Duration
	// params returns the mode's parameters, with times that suit the network.
	params   func(s setting, timeout time.Duration) keys
	textbook func(s setting, timeout time.Duration) cost

	leader, follower any // the nodes that a fault may hit, as numbers or roles
	// inTurn returns the servers that the protocol can do without, one at a time.
	inTurn func(setting) []sim.NodeID
	// shrinks is set if a server that has failed stays out.
	shrinks bool
}

// cost is the textbook's cost of a store's operations.
type cost struct {
	read, write step
	idle        float64 // messages between servers per second, such as heartbeats
}

// step is the cost of one kind of operation.
type step struct {
	delays     float64 // consecutive messages, from the request to the response
	diskWrites float64 // consecutive disk writes
	messages   float64 // between servers
}

// heartbeat is the default interval of heartbeats and pings, which all settings keep.
const heartbeat = 50 * time.Millisecond

// perSecond returns how often something happens that repeats at the given interval.
func perSecond(interval time.Duration) float64 { return 1 / interval.Seconds() }

// nodeRange returns the nodes from first up to, but excluding, end.
func nodeRange(first, end int) []sim.NodeID {
	var ids []sim.NodeID
	for id := first; id < end; id++ {
		ids = append(ids, sim.NodeID(id))
	}
	return ids
}

func allNodes(s setting) []sim.NodeID { return nodeRange(0, s.nodes) }

func stores() []store {
	return []store{singleServer(), primaryBackup(), ourRaft(), etcdRaft(), dynamo(), abd(), chain()}
}

func singleServer() store {
	return store{
		name:     "kv",
		modes:    []keys{{}, {"snapshot": 0}},
		params:   func(s setting, _ time.Duration) keys { return s.mode },
		leader:   0,
		follower: 1,
		inTurn:   func(s setting) []sim.NodeID { return nodeRange(1, s.nodes) },
		textbook: func(setting, time.Duration) cost {
			logged := step{delays: 2, diskWrites: 1}
			return cost{read: logged, write: logged}
		},
	}
}

func primaryBackup() store {
	replicas := func(s setting) []sim.NodeID {
		if s.has("failover") {
			return allNodes(s)
		}
		return nodeRange(1, s.nodes) // node 0 is the view service
	}
	return store{
		name: "primary-backup",
		modes: []keys{
			{},
			{"snapshot-every": 100},
			{"replication": "async"},
			{"replication": "semi-sync"},
			{"strict": true},
			{"failover": "naive"},
			{"reads": "local"},
			{"snapshot-every": 1000},
		},
		restrict: func(s *setting) {
			if s.has("strict") {
				s.nodes = 5 // with one backup, strict mode tolerates no fault
			}
			if s.has("failover") {
				s.fault = "crash" // any other fault leaves two primaries
			}
		},
		timeout: func(s setting) time.Duration { return s.timeout(200*time.Millisecond, 1.5) },
		params: func(s setting, timeout time.Duration) keys {
			params := merged(s.mode, keys{"timeout": timeout.String()})
			if s.has("reads") {
				params["lease"] = max(timeout, 3*s.roundTrip).String() // a lease must outlast the ping that renews it
			}
			return params
		},
		leader:   "primary",
		follower: "backup",
		inTurn:   replicas,
		textbook: func(s setting, _ time.Duration) cost {
			backups := float64(len(replicas(s)) - 1)
			c := cost{write: step{delays: 4, diskWrites: 1, messages: 2 * backups}}
			if s.mode["replication"] == "async" {
				c.write.delays = 2
			}
			c.read = c.write
			if s.has("reads") {
				c.read = step{delays: 2}
			}
			// The primary pings its backups, and every replica pings the view service.
			c.idle = 2 * (backups + float64(s.nodes-1)) * perSecond(heartbeat)
			return c
		},
	}
}

func raftModes() []keys {
	return []keys{
		{},
		{"snapshot-every": 100},
		{"reads": "lease", "check-quorum": true, "follower-reads": true},
		{"pre-vote": true, "check-quorum": true},
		{"reads": "read-index"},
		{"reads": "lease", "check-quorum": true},
		{"reads": "read-index", "follower-reads": true},
		{"snapshot-every": 1000},
		{"window": 256},
	}
}

func ourRaft() store {
	return store{
		name:    "raft",
		modes:   raftModes(),
		timeout: func(s setting) time.Duration { return s.timeout(150*time.Millisecond, 3) },
		params: func(s setting, timeout time.Duration) keys {
			return merged(s.mode, keys{"election-min": timeout.String(), "election-max": (2 * timeout).String()})
		},
		leader:   "leader",
		follower: "follower",
		inTurn:   allNodes,
		textbook: raftCost,
	}
}

func raftCost(s setting, _ time.Duration) cost {
	followers := float64(s.nodes - 1)
	c := cost{
		write: step{delays: 4, diskWrites: 1, messages: 2 * followers},
		idle:  2 * followers * perSecond(heartbeat),
	}
	c.read = c.write // a round of heartbeats, like an entry, waits for the writes in flight
	if s.mode["reads"] == "lease" {
		c.read = step{delays: 2}
	}
	if s.has("follower-reads") {
		// Clients pick a server at random. A follower redirects a write, and asks the leader for the index of a read.
		atFollower := followers / float64(s.nodes)
		c.write.delays += 2 * atFollower
		c.read.delays += 2 * atFollower
		c.read.messages += 2 * atFollower
	}
	return c
}

func etcdRaft() store {
	etcd := ourRaft()
	etcd.name = "etcdraft"
	etcd.params = func(s setting, timeout time.Duration) keys {
		return merged(s.mode, keys{"election-min": timeout.String()})
	}
	etcd.textbook = func(s setting, timeout time.Duration) cost {
		// The library announces each commit in a round of its own, and may follow each heartbeat with an empty append.
		c := raftCost(s, timeout)
		c.write.messages *= 2
		c.idle *= 2
		if !s.has("reads") {
			c.read = c.write
		}
		return c
	}
	return etcd
}

func dynamo() store {
	const (
		replicas  = 3
		syncEvery = 500 * time.Millisecond
	)
	return store{
		name: "quorum",
		modes: []keys{
			{},
			{"hand-off": "300ms"},
			{"sync-every": syncEvery.String()},
			{"read": 1, "write": 1},
			{"versions": "hybrid"},
			{"versions": "vector"},
			{"narrow": true},
			{"hand-off": "300ms", "sloppy": true},
		},
		restrict: func(s *setting) {
			if s.mode["versions"] == "vector" {
				s.reads = 0.5 // only a read resolves siblings
			}
		},
		params:   func(s setting, _ time.Duration) keys { return s.mode },
		leader:   0,
		follower: 1,
		inTurn:   allNodes,
		textbook: func(s setting, _ time.Duration) cost {
			c := cost{
				read:  step{delays: 4, messages: 2 * replicas},
				write: step{delays: 4, diskWrites: 1, messages: 2 * replicas},
			}
			if s.has("versions") {
				c.write.diskWrites++ // the coordinator first makes its stamp durable
			}
			if s.has("sync-every") {
				c.idle = 5 * float64(s.nodes) * perSecond(syncEvery)
			}
			return c
		},
	}
}

func abdResend(s setting) time.Duration { return max(100*time.Millisecond, 2*s.roundTrip) }

func abd() store {
	return store{
		name:  "abd",
		modes: []keys{{}, {"writers": "single"}, {"write-back": false}, {"home": true}},
		params: func(s setting, _ time.Duration) keys {
			return merged(s.mode, keys{"resend": abdResend(s).String()})
		},
		leader:   0,
		follower: 1,
		inTurn: func(s setting) []sim.NodeID {
			if s.has("writers") {
				return nodeRange(1, s.nodes) // the only writer is node 0
			}
			return allNodes(s)
		},
		textbook: func(s setting, _ time.Duration) cost {
			twoPhases := step{delays: 6, diskWrites: 1, messages: 4 * float64(s.nodes)}
			return cost{read: twoPhases, write: twoPhases}
		},
	}
}

func chain() store {
	return store{
		name:  "chain-replication",
		modes: []keys{{}},
		restrict: func(s *setting) {
			s.fifo = true
			s.loss = 0
			s.fault = "crash"
		},
		timeout:  func(s setting) time.Duration { return s.timeout(heartbeat, 2) },
		params:   func(_ setting, timeout time.Duration) keys { return keys{"beat": timeout.String()} },
		leader:   0,
		follower: 1,
		// The last node is the master, and one server must be left.
		inTurn:  func(s setting) []sim.NodeID { return nodeRange(0, s.nodes-2) },
		shrinks: true,
		textbook: func(s setting, beat time.Duration) cost {
			servers := float64(s.nodes - 1)
			return cost{
				read:  step{delays: 2},
				write: step{delays: servers + 1, messages: 2 * (servers - 1)},
				idle:  servers * perSecond(beat),
			}
		},
	}
}
