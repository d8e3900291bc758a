package cluster

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// The final phase polls or reads for at most finalPolling, and waits pollPause after a poll that brings nothing new.
const finalPolling, pollPause = 10 * time.Second, 500 * time.Millisecond

// kafka returns the workload of append-only logs. jepsen.Logs describes the values of its operations.
func kafka() *Workload {
	return &Workload{Name: "kafka", Check: byHistory(jepsen.Logs), generator: kafkaOperations, final: readAllLogs,
		perform: func(c *client, o operation) {
			switch o.f {
			case "send":
				step := o.value.([]any)[0].([]any)
				c.call(body{"type": "send", "key": step[1], "msg": step[2]}, shape{"offset": integer}, func(reply body) {
					c.succeed([]any{[]any{"send", step[1], []any{reply["offset"], step[2]}}})
				})
			case "assign":
				c.assign(o.value.([]any))
			default:
				c.poll()
			}
		},
	}
}

func kafkaOperations(c *Config, r *sim.Rand) func() operation {
	keys := newKeys(c, r)
	return func() operation {
		switch n := r.IntN(16); {
		case n < 2:
			var assigned []any
			for range 1 + r.IntN(c.Steps) {
				if key := strconv.FormatInt(*keys.choose(), 10); !slices.Contains(assigned, any(key)) {
					assigned = append(assigned, key)
				}
			}
			return operation{"assign", assigned}
		case n < 9:
			key, message := keys.write()
			return operation{"send", []any{[]any{"send", strconv.FormatInt(key, 10), message}}}
		}
		return operation{"poll", []any{[]any{"poll"}}}
	}
}

// mapOf returns the kind of an object whose values all satisfy is. It accepts null, which is how Go encodes a nil map.
func mapOf(name string, is func(any) bool) kind {
	return kind{"an object that maps keys to " + name, func(v any) bool {
		m, ok := v.(map[string]any)
		return v == nil || ok && !slices.ContainsFunc(slices.Collect(maps.Values(m)), func(v any) bool { return !is(v) })
	}}
}

func isRecords(v any) bool {
	records, _ := v.([]any)
	return isList(v) && !slices.ContainsFunc(records, func(record any) bool {
		pair, _ := record.([]any)
		return len(pair) != 2 || !isA[int64](pair[0])
	})
}

// assign makes the client poll other keys. It goes on from its own offsets, or else from the committed ones. In the final
// phase it starts from the beginning.
func (c *client) assign(keys []any) {
	from := func(own, committed map[string]any) {
		c.offsets = map[string]any{}
		for _, key := range keys {
			offset := own[key.(string)]
			if offset == nil {
				offset = committed[key.(string)]
			}
			next, _ := offset.(int64)
			c.offsets[key.(string)] = max(next, 0) // some nodes list -1 for a key without a commit
		}
		c.succeed(keys)
	}
	if c.host.final {
		from(nil, nil)
		return
	}
	c.call(body{"type": "list_committed_offsets", "keys": keys}, shape{"offsets": mapOf("whole numbers", isA[int64])}, func(reply body) {
		committed, _ := reply["offsets"].(map[string]any)
		from(c.offsets, committed)
	})
}

// poll reads the assigned keys, and then commits the last offset that it got for each.
func (c *client) poll() {
	if c.offsets == nil {
		c.offsets = map[string]any{}
	}
	c.call(body{"type": "poll", "offsets": c.offsets}, shape{"msgs": mapOf("arrays of [offset, message] pairs", isRecords)}, func(reply body) {
		messages, _ := reply["msgs"].(map[string]any)
		processed := map[string]any{}
		for key, v := range messages {
			records, _ := v.([]any)
			for _, record := range records {
				offset := record.([]any)[0].(int64)
				last, _ := processed[key].(int64)
				next, _ := c.offsets[key].(int64)
				processed[key], c.offsets[key] = max(last, offset), max(next, offset+1)
			}
		}
		result := []any{[]any{"poll", messages}}
		if len(processed) == 0 {
			c.succeed(result)
			return
		}
		c.call(body{"type": "commit_offsets", "offsets": processed}, nil, func(body) { c.succeed(result) })
	})
}

// readAllLogs polls every key from the beginning, until the client has seen the last acknowledged offset of each.
func readAllLogs(c *client) {
	last := map[string]int64{}
	for _, op := range c.host.History {
		if op.F == "send" && op.Outcome == check.OK {
			step := op.Result.([]any)[0].([]any)
			key := step[1].(string)
			last[key] = max(last[key], step[2].([]any)[0].(int64))
		}
	}
	keys := []any{}
	for _, key := range slices.Sorted(maps.Keys(last)) {
		keys = append(keys, key)
	}
	end := c.env.Elapsed() + finalPolling
	var poll func()
	poll = func() {
		behind := slices.ContainsFunc(keys, func(key any) bool { return c.offsets[key.(string)].(int64) <= last[key.(string)] })
		if !behind || c.env.Elapsed() >= end {
			return
		}
		before := maps.Clone(c.offsets)
		index := len(c.host.History)
		c.start(operation{"poll", []any{[]any{"poll"}}}, func() {
			if c.host.History[index].Outcome != check.OK { // the history lacks the messages of a poll whose commit failed
				c.offsets = before
			}
			if maps.Equal(before, c.offsets) {
				c.sleep(pollPause, poll)
			} else {
				poll()
			}
		})
	}
	c.start(operation{"assign", keys}, poll)
}
