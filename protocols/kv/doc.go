// Package kv provides the parts that replicated key-value protocols share: the state machine with its sessions, the
// messages between clients and servers, and a client whose operations end as ok, failed or unknown.
//
// The author of a store needs few of these names. A server receives a [Request] with an [Op], applies it to a [Store] as a
// [Command], and sends a [Reply] with a [Status]. It replies [NotLeader] or [Unavailable] only if the attempt will never take
// effect. Once it has logged or replicated the command, and then gives up, it must reply [Uncertain] or stay silent, since another
// leader may still commit the command. declare.Store adds the clients and the checks.
//
// The package example shows a minimal run. Servers are nodes 0, 1, ..., and clients follow them:
//
//	sim.Config{
//		Nodes:   servers + clients,
//		Servers: servers,
//		New: func(id sim.NodeID) sim.Process {
//			if int(id) < servers {
//				return raft.New(...) // any protocol that answers a Request with a Reply
//			}
//			return kv.NewClient(kv.ClientConfig{
//				Servers:  servers,
//				Workload: kv.Plain{Keys: 10, Think: 50 * time.Millisecond, Gets: 1, Puts: 1},
//				Timeout:  100 * time.Millisecond,
//				Retry:    kv.FullJitter{Base: 5 * time.Millisecond, Cap: time.Second},
//				Tokens:   true,
//			})
//		},
//		Observers: []sim.Observer{history}, // a Recorder
//	}
//
// A [Recorder] only records, so even a store that keeps nothing passes until the history is checked:
//
//	world.Run()
//	if r := check.Linearizable(history.History(sim.Never), check.Options{}); r.Verdict == check.Violated {
//		t.Error(r.Detail)
//	}
//
// To test a store of your own, declare it as a declare.Store, and call kvtest.Hunt. Without a declaration, [WithClients] adds
// the clients and the checks to a Config that has only the servers:
//
//	simtest.Hunt(t, kv.WithClients(cfg, kv.Clients{Progress: true}), simtest.HuntOptions{NoDuplicates: true})
//
// # Store
//
// A Store executes Commands: get, put, append, compare-and-swap and delete. A command with a Token takes effect only
// once, however often it arrives, because the session remembers the serial number and result of its last operation.
// Sessions expire according to the timestamps in commands, which come from the clock of the node that ordered them, so
// every replica expires a session at the same command. A session belongs to the client that registered it. If a
// failover loses that registration and the number is given out again, the first holder is told that its session has
// expired, and registers again. Hash summarizes a replica's state and is cheap to compare.
//
// # Client
//
// A Client issues one operation at a time (closed loop) or issues operations on a schedule (open loop). Each attempt
// has a timeout on the client's own clock. Between attempts the client backs off according to its Retrier, within its
// Budget. It follows redirects to a leader and can hedge requests. A sticky client keeps using the server that responded
// last. If a reply is Relayed, the client keeps two servers: the one that took the update, and the one that responded,
// for gets. With Tokens, each operation in flight needs a session. An operation that finds none registers one first, which
// adds a round trip to its latency. With Preregister, the client opens sessions in advance. With ReadsWithoutSession, only
// writes need one.
//
// An operation ends as OK if a server confirmed it. It ends as Failed if no attempt can have taken effect: either none
// was sent, or each was rejected and the network does not duplicate messages. Otherwise the outcome is Unknown and
// stays so, because an unanswered request may have taken effect or may still do so. Every value written in a run is
// unique, so a history shows which write a read saw.
//
// # Server
//
// A Server runs the store on a single node, with a write-ahead log and snapshots. It shows the effects of a lost reply
// without any replication. The scripts in testdata show six causes of a timeout that a client cannot tell apart, and
// how tokens handle each.
//
// # Assumptions
//
// Messages may be lost, delayed, duplicated and reordered. Nodes crash and recover with their durable state. No node is
// Byzantine. The client trusts ClientConfig.NoDuplicates without checking it.
//
// # Not modeled
//
// Multi-key transactions, leases and watches on keys, a limit on the number of sessions, execution time (package
// overload has a server with a queue), and clients that keep state across a crash.
//
// # References
//
//   - A. Birrell, B. Nelson, Implementing Remote Procedure Calls, TOCS 2(1), 1984: at-most-once calls.
//   - D. Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.3: sessions in the replicated state.
//   - M. Brooker, Exponential Backoff And Jitter, AWS Architecture Blog, 2015: the backoff policies.
//   - J. Dean, L. Barroso, The Tail at Scale, CACM 56(2), 2013: hedged requests.
//   - B. Beyer et al., Site Reliability Engineering, 2016, chapter 21; gRPC proposal A6: retry budgets.
//   - P. Alvaro, K. Kingsbury, Elle: Inferring Isolation Anomalies from Experimental Observations, VLDB 2020: why
//     values are unique, and why appends reveal the most.
package kv
