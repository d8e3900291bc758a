package primarybackup_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"lightcone/models/clock"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// steady repeats the same request, whether or not it got a response.
type steady struct {
	kind  kv.Kind
	every time.Duration
	times int // 0 means forever
}

func (s steady) Next(n uint64, _ *sim.Rand) (kv.Ask, bool) {
	return kv.Ask{Wait: s.every, Open: true, Kind: s.kind, Key: "x"}, s.times == 0 || n < uint64(s.times)
}

// script holds the settings from a script's line "nodes N ARG...". The last nodes are clients, one for each put and get.
type script struct {
	cfg     pb.Config
	clients []kv.ClientConfig
	drift   map[sim.NodeID]clock.PPB
	disk    sim.Disk
	free    bool // no properties are checked
}

// read parses one argument: KEY=VALUE for a configuration field, "unjudged" to check no properties, disk=DURATION,
// drift=NODE:PPM, or a client. A client is put=NODE:EVERY or get=NODE:EVERY, optionally followed by :TIMES. It contacts
// that one server unless it is redirected.
func (s *script) read(arg string) error {
	key, value, _ := strings.Cut(arg, "=")
	number, err := strconv.Atoi(value)
	length, durationErr := time.ParseDuration(value)
	node, rest, _ := strings.Cut(value, ":")
	who, nodeErr := strconv.Atoi(node)
	switch key {
	case "replication":
		s.cfg.Replication, err = pb.Replication(value), nil
	case "failover":
		s.cfg.Failover, err = pb.Failover(value), nil
	case "reads":
		s.cfg.Reads, err = pb.Reads(value), nil
	case "bug":
		s.cfg.Bug, err = pb.Bug(value), nil
	case "unjudged":
		s.free, err = true, nil
	case "unfenced":
		s.cfg.Unfenced, err = true, nil
	case "lease":
		s.cfg.Lease, err = length, durationErr
	case "bound":
		s.cfg.Drift = pb.PPM(number)
	case "compact":
		s.cfg.Compact = number
	case "chunk":
		s.cfg.Chunk = number
	case "disk":
		s.disk, err = slowDisk(length), durationErr
	case "drift":
		var ppm int
		ppm, err = strconv.Atoi(rest)
		s.drift[sim.NodeID(who)] = clock.PPB(ppm) * clock.PPM
	case "put", "get":
		every, times, _ := strings.Cut(rest, ":")
		w := steady{kind: map[string]kv.Kind{"put": kv.Put, "get": kv.Get}[key]}
		w.every, err = time.ParseDuration(every)
		w.times, _ = strconv.Atoi(times)
		s.client(w, sim.NodeID(who))
	default:
		return fmt.Errorf("no argument %q", arg)
	}
	if err == nil && (key == "drift" || key == "put" || key == "get") {
		err = nodeErr
	}
	return err
}

func (s *script) client(w steady, server sim.NodeID) {
	s.clients = append(s.clients, kv.ClientConfig{
		Servers: s.cfg.Servers, Contacts: []sim.NodeID{server}, Workload: w,
		Timeout: time.Second, NoDuplicates: true,
	})
}

func (s *script) clock(id sim.NodeID, _ *sim.Rand) sim.Clock {
	return clock.Drift{By: s.drift[id]}
}

func (s *script) new(id sim.NodeID) sim.Process {
	if int(id) < s.cfg.Servers {
		return pb.New(s.cfg, id)
	}
	return kv.NewClient(s.clients[int(id)-s.cfg.Servers])
}

func setup(nodes int, args []string) (sim.Config, error) {
	s := &script{drift: map[sim.NodeID]clock.PPB{}}
	clients := 0
	for _, a := range args {
		if strings.HasPrefix(a, "put=") || strings.HasPrefix(a, "get=") {
			clients++
		}
	}
	s.cfg = pb.Config{Servers: nodes - clients, Ping: 100 * time.Millisecond, Timeout: 250 * time.Millisecond}
	for _, a := range args {
		if err := s.read(a); err != nil {
			return sim.Config{}, err
		}
	}
	var claims []sim.Property
	if !s.free {
		claims = s.cfg.Properties()
	}
	return sim.Config{
		New: s.new, Clock: s.clock, Disk: s.disk,
		Network: sim.ConstantDelay(10 * time.Millisecond), Properties: claims,
	}, s.cfg.Validate()
}

func TestScripts(t *testing.T) { simtest.Scripts(t, "testdata", setup) }
