package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

var workloads = map[string]func(){
	"echo": echo, "unique-ids": uniqueIDs, "broadcast": broadcast, "g-set": gSet, "g-counter": storedCounter, "pn-counter": gossipedCounter,
	"lin-kv": linKV, "kafka": kafka, "txn-list-append": transactions, "txn-rw-register": transactions, "misbehave": misbehave,
}

var state sync.Mutex

// locked returns a handler that holds the lock of the state.
func locked(h func(message) body) func(message) body {
	return func(m message) body {
		state.Lock()
		defer state.Unlock()
		return h(m)
	}
}

// gossip sends a message to all other nodes five times a second.
func gossip(b func() body) {
	for range time.Tick(200 * time.Millisecond) {
		state.Lock()
		for _, peer := range nodes {
			if peer != self {
				send(peer, b())
			}
		}
		state.Unlock()
	}
}

func echo() {
	var first any
	handlers["echo"] = locked(func(m message) body {
		if first == nil || bug != "stale" {
			first = m.Body["echo"]
		}
		if bug == "upper" {
			first = strings.ToUpper(first.(string))
		}
		return body{"echo": first}
	})
}

func uniqueIDs() {
	count := 0
	handlers["generate"] = locked(func(message) body {
		count++
		switch bug {
		case "local":
			return body{"id": count}
		case "clock":
			return body{"id": fmt.Sprint(self, time.Now().Unix())}
		case "tso":
			return body{"id": call("lin-tso", body{"type": "ts"})["ts"]}
		}
		return body{"id": []any{self, count, rand.Uint32()}} // the count restarts after a crash
	})
}

func broadcast() {
	if bug == "bounce" {
		handlers["broadcast_ok"] = func(m message) body {
			send(m.Src, body{"type": "broadcast_ok"})
			return nil
		}
	}
	var neighbors []any
	seen := []any{}
	handlers["topology"] = locked(func(m message) body {
		neighbors = m.Body["topology"].(body)[self].([]any)
		return body{}
	})
	handlers["read"] = locked(func(message) body { return body{"messages": slices.Clone(seen)} })
	handlers["broadcast"] = locked(func(m message) body {
		value := m.Body["message"]
		if slices.Contains(seen, value) {
			return body{}
		}
		seen = append(seen, value)
		for _, peer := range neighbors {
			if peer == m.Src || bug == "one-hop" && m.Src[0] == 'n' {
				continue
			}
			if bug == "bounce" {
				send(peer.(string), body{"type": "broadcast_ok"})
			}
			go func() {
				for failed(call(peer.(string), body{"type": "broadcast", "message": value})) && bug != "no-retry" {
				}
			}()
		}
		return body{}
	})
}

func gSet() {
	set := map[float64]bool{}
	elements := func() []float64 { return append([]float64{}, slices.Sorted(maps.Keys(set))...) }
	handlers["read"] = locked(func(message) body { return body{"value": elements()} })
	handlers["add"] = locked(func(m message) body {
		set[m.Body["element"].(float64)] = true
		if bug == "invent" {
			set[-1] = true
		}
		return body{}
	})
	handlers["merge"] = locked(func(m message) body {
		if bug == "replace" {
			clear(set)
		}
		for _, e := range m.Body["value"].([]any) {
			set[e.(float64)] = true
		}
		return nil
	})
	go gossip(func() body { return body{"type": "merge", "value": elements()} })
}

// update replaces the value of a key with compare-and-set, and tries again until that succeeds.
func update(store, key string, change func(old any) any) {
	for {
		old := call(store, body{"type": "read", "key": key})["value"]
		request := body{"type": "cas", "key": key, "from": old, "to": change(old), "create_if_not_exists": true}
		if bug == "no-cas" {
			request = body{"type": "write", "key": key, "value": request["to"]}
		}
		if !failed(call(store, request)) {
			return
		}
	}
}

// storedCounter keeps the counter in seq-kv, where a read is fresh only after a write of the same node.
func storedCounter() {
	identify := handlers["init"]
	handlers["init"] = func(m message) body { // many solutions use a service before they reply to init
		identify(m)
		return call("seq-kv", body{"type": "write", "key": self, "value": 0})
	}
	handlers["add"] = func(m message) body {
		update("seq-kv", "sum", func(old any) any {
			sum, _ := old.(float64)
			return sum + m.Body["delta"].(float64)
		})
		return body{}
	}
	handlers["read"] = func(message) body {
		if bug != "stale" {
			call("seq-kv", body{"type": "write", "key": "fence", "value": rand.Uint32()})
		}
		sum, _ := call("seq-kv", body{"type": "read", "key": "sum"})["value"].(float64)
		return body{"value": sum}
	}
}

// gossipedCounter keeps each node's increments and decrements as two counts that only grow.
func gossipedCounter() {
	counts := map[string]float64{}
	handlers["add"] = locked(func(m message) body {
		if delta := m.Body["delta"].(float64); delta >= 0 || bug == "one-count" {
			counts["+"+self] += delta
		} else {
			counts["-"+self] -= delta
		}
		return body{}
	})
	handlers["read"] = locked(func(message) body {
		sum := 0.0
		for key, n := range counts {
			if key[0] == '-' {
				n = -n
			}
			sum += n
		}
		return body{"value": sum}
	})
	handlers["merge"] = locked(func(m message) body {
		for key, n := range m.Body["counts"].(body) {
			counts[key] = max(counts[key], n.(float64))
		}
		return nil
	})
	if bug != "alone" {
		go gossip(func() body { return body{"type": "merge", "counts": counts} })
	}
}

// linKV forwards to a service. With the bug seq-kv or lww-kv it uses that one.
func linKV() {
	store := "lin-kv"
	if bug != "" {
		store = bug
	}
	forward := func(m message) body { return call(store, maps.Clone(m.Body)) }
	handlers["read"], handlers["write"], handlers["cas"] = forward, forward, forward
}

func kafka() {
	handlers["send"] = func(m message) (reply body) {
		update("lin-kv", m.Body["key"].(string), func(old any) any {
			log, _ := old.([]any)
			reply = body{"offset": len(log)}
			return append(log, m.Body["msg"])
		})
		return reply
	}
	handlers["poll"] = func(m message) body {
		found := body{}
		for key, from := range m.Body["offsets"].(body) {
			log, _ := call("lin-kv", body{"type": "read", "key": key})["value"].([]any)
			records := []any{}
			for offset := int(from.(float64)); offset < len(log); offset++ {
				records = append(records, []any{offset, log[offset]})
			}
			if bug == "latest" && len(records) > 0 {
				records = records[len(records)-1:]
			}
			found[key] = records
		}
		return body{"msgs": found}
	}
	committed := body{}
	handlers["commit_offsets"] = locked(func(m message) body {
		maps.Copy(committed, m.Body["offsets"].(body))
		return body{}
	})
	handlers["list_committed_offsets"] = locked(func(m message) body {
		offsets := body{}
		for _, key := range m.Body["keys"].([]any) {
			offsets[key.(string)] = -1 // Maelstrom never polls from a negative offset
		}
		maps.Copy(offsets, committed)
		return body{"offsets": offsets}
	})
}

// transactions keeps the whole database under one key of lin-kv.
func transactions() {
	handlers["txn"] = func(m message) body {
		var results []any
		apply := func(old any) any {
			db := body{}
			if old != nil {
				db = maps.Clone(old.(body))
			}
			results = nil
			for _, step := range m.Body["txn"].([]any) {
				s := slices.Clone(step.([]any))
				switch key := fmt.Sprint(s[1]); s[0] {
				case "r":
					if s[2] = db[key]; bug == "old-reads" && old != nil {
						s[2] = old.(body)[key]
					}
					if s[2] == nil && bug == "zero" {
						s[2] = 0
					}
				case "w":
					db[key] = s[2]
				default:
					list, _ := db[key].([]any)
					db[key] = append(slices.Clip(list), s[2])
				}
				results = append(results, s)
			}
			return db
		}
		update("lin-kv", "db", apply)
		if bug == "false-abort" && rand.IntN(10) == 0 {
			return body{"type": "error", "code": 30}
		}
		return body{"txn": results}
	}
}

// misbehave breaks the protocol when it gets an echo request.
func misbehave() {
	if bug == "no-init" {
		handlers["init"] = func(message) body { return nil }
	}
	handlers["echo"] = func(m message) body {
		fmt.Fprintln(os.Stderr, "about to misbehave")
		switch bug {
		case "print":
			fmt.Println("got an echo")
		case "json":
			fmt.Println(`{"src": "n0", "dest":`)
		case "long":
			fmt.Print(strings.Repeat("x", 17<<20))
		case "exit":
			os.Exit(3)
		case "panic":
			panic("out of cheese")
		case "loop":
			for {
			}
		case "burst":
			for {
				send("lin-tso", body{"type": "ts"})
			}
		case "flood":
			for range time.Tick(time.Millisecond) {
				for range 100 {
					send("c9", body{"type": "hello"})
				}
			}
		case "destination":
			send("n99", body{"type": "hello"})
		case "field":
			return body{}
		case "silent":
			return nil
		}
		return body{"echo": m.Body["echo"]}
	}
}
