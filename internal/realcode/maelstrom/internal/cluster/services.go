package cluster

import (
	"fmt"
	"slices"
	"sort"

	"lightcone/sim"
	"lightcone/sim/check/jepsen"
)

// service responds to a node's request.
type service interface {
	serve(from string, request body, r *sim.Rand) body
}

// weakStore is a service that may respond from an old state.
type weakStore interface {
	// latest returns the newest state of a key.
	latest(key string) register
}

// maxStale is the number of stale responses after which the older half is forgotten.
const maxStale = 100_000

// services is the process that hosts all services.
type services struct {
	*State
	byName map[string]service
}

func newServices(c *State) *services {
	return &services{c, map[string]service{"lin-kv": linearKV{}, "seq-kv": newSequentialKV(), "lww-kv": newLastWriteWinsKV(), "lin-tso": new(oracle)}}
}

func (*services) Init(*sim.Env)         {}
func (*services) Timeout(*sim.Env, any) {}

func (s *services) Receive(env *sim.Env, _ sim.NodeID, message sim.Message) {
	m := message.(*Message)
	if s.byName[m.Src] != nil {
		return // two services must not respond to each other forever
	}
	request := m.decode()
	var fresh body
	if store, ok := s.byName[m.Dest].(weakStore); ok {
		fresh, _ = store.latest(jepsen.Text(request["key"])).apply(request)
	}
	reply := s.byName[m.Dest].serve(m.Src, request, env.Rand())
	stale := fresh != nil && jepsen.Text(fresh) != jepsen.Text(reply)
	if stale {
		if len(s.Stale) == maxStale {
			s.Stale = slices.Delete(s.Stale, 0, maxStale/2)
		}
		s.Stale = append(s.Stale, StaleResponse{s.view.Now(), m.Dest, m.Src, label(reply), label(fresh)})
	}
	reply["in_reply_to"] = request["msg_id"]
	s.send(env, &Message{Src: m.Dest, Dest: m.Src, Body: jepsen.Text(reply), stale: stale})
}

// label returns a body as a diagram shows it.
func label(b body) string { return (&Message{Body: jepsen.Text(b)}).String() }

func refusal(code int, format string, args ...any) body {
	return body{"type": "error", "code": code, "text": fmt.Sprintf(format, args...)}
}

// register is the state of a key: its value as JSON, or "" if the key does not exist.
type register string

func (r register) MarshalJSON() ([]byte, error) { return []byte(r), nil }

// apply returns the response to a read, write or cas, and the state after it.
func (r register) apply(request body) (body, register) {
	kind := request["type"]
	switch {
	case kind == "write":
		return body{"type": "write_ok"}, register(jepsen.Text(request["value"]))
	case kind != "read" && kind != "cas":
		return refusal(notSupported, "the type is %s, want read, write or cas", jepsen.Text(kind)), r
	case r == "" && (kind == "read" || request["create_if_not_exists"] != true):
		return refusal(keyDoesNotExist, "key does not exist"), r
	case kind == "read":
		return body{"type": "read_ok", "value": r}, r
	case r != "" && r != register(jepsen.Text(request["from"])):
		return refusal(preconditionFailed, "current value %s is not %s", r, jepsen.Text(request["from"])), r
	}
	return body{"type": "cas_ok"}, register(jepsen.Text(request["to"]))
}

// linearKV is a linearizable store.
type linearKV map[string]register

func (kv linearKV) serve(_ string, request body, _ *sim.Rand) (reply body) {
	key := jepsen.Text(request["key"])
	reply, kv[key] = kv[key].apply(request)
	return reply
}

// version is the state of a key from some time on.
type version struct {
	time  int
	value register
}

// sequentialKV is a sequentially consistent store. Time counts its changes. A request that changes nothing may run at any
// time since the previous request of its node, however long ago. Half of them run at the earliest such time.
type sequentialKV struct {
	now      int
	versions map[string][]version // by key
	seen     map[string]int       // by node
}

func newSequentialKV() *sequentialKV {
	return &sequentialKV{versions: map[string][]version{}, seen: map[string]int{}}
}

func (kv *sequentialKV) serve(from string, request body, r *sim.Rand) body {
	key, time := jepsen.Text(request["key"]), kv.seen[from]
	if r.Bool(0.5) {
		time += r.IntN(kv.now - time + 1)
	}
	old := kv.at(key, time)
	reply, value := old.apply(request)
	if value != old {
		reply, value = kv.at(key, kv.now).apply(request)
		kv.now++
		time, kv.versions[key] = kv.now, append(kv.versions[key], version{kv.now, value})
	}
	kv.seen[from] = time
	return reply
}

func (kv *sequentialKV) latest(key string) register { return kv.at(key, kv.now) }

func (kv *sequentialKV) at(key string, time int) register {
	all := kv.versions[key]
	if n := sort.Search(len(all), func(i int) bool { return all[i].time > time }); n > 0 {
		return all[n-1].value
	}
	return ""
}

// lastWriteWinsKV is an eventually consistent store. Each request goes to a random replica, which stamps a write with its own
// Lamport clock. Before each request, one replica merges the state of another, and the later stamp wins.
type lastWriteWinsKV [5]replica

type replica struct {
	clock   int
	values  map[string]version
	changed []string // the keys, in the order in which they changed
	merged  [5]int   // how many changes of each other replica it has seen
}

func newLastWriteWinsKV() *lastWriteWinsKV {
	kv := new(lastWriteWinsKV)
	for i := range kv {
		kv[i].values = map[string]version{}
	}
	return kv
}

func (kv *lastWriteWinsKV) serve(_ string, request body, r *sim.Rand) body {
	i, to := r.IntN(len(kv)), &kv[r.IntN(len(kv))]
	for _, key := range kv[i].changed[to.merged[i]:] {
		to.put(key, kv[i].values[key])
	}
	to.merged[i] = len(kv[i].changed)

	i, key := r.IntN(len(kv)), jepsen.Text(request["key"])
	reply, value := kv[i].values[key].value.apply(request)
	if reply["type"] == "write_ok" || reply["type"] == "cas_ok" {
		kv[i].put(key, version{(kv[i].clock/len(kv)+1)*len(kv) + i, value}) // the replica's number breaks ties
	}
	return reply
}

func (kv *lastWriteWinsKV) latest(key string) register {
	var newest version
	for i := range kv {
		if v := kv[i].values[key]; v.time > newest.time {
			newest = v
		}
	}
	return newest.value
}

func (r *replica) put(key string, v version) {
	if r.clock = max(r.clock, v.time); v.time > r.values[key].time {
		r.values[key], r.changed = v, append(r.changed, key)
	}
}

// oracle hands out increasing timestamps, from 0.
type oracle int64

func (o *oracle) serve(_ string, request body, _ *sim.Rand) body {
	if request["type"] != "ts" {
		return refusal(notSupported, "the type is %s, want ts", jepsen.Text(request["type"]))
	}
	*o++
	return body{"type": "ts_ok", "ts": int64(*o - 1)}
}
