package swarm

import (
	"fmt"
	"time"

	hostswarm "lightcone/internal/host/swarm"
	"lightcone/internal/search"
	"lightcone/internal/setup/faultkind"
	"lightcone/sim"
)

// programFaults returns the variations that add random faults on the servers of a scenario of programs. A real program
// should survive all of them, so, unlike a modeled protocol, it also gets the kinds that its scenario does not list. Each
// kind is left out of about half of the runs.
func (s written) programFaults() (all []choice) {
	if s.Hosts() == nil {
		return nil
	}
	// The clients may exit long before the duration, which is only a limit.
	span := min(time.Duration(s.Duration), time.Minute)
	kinds := []struct{ kind, keys string }{
		{"crash", ""},
		{"kill", ""},
		{"terminate", ""},
		{"pause", ""},
		{"partition", "shapes: [halves, one, one-way, bridge], "},
		{"drift", "ppm: 50000, "},
		{"wall-step", `by: "uniform(-10s, 10s)", `},
	}
	for _, k := range kinds {
		if s.hasRandomFault(k.kind) {
			continue // its rates are varied
		}
		if k.kind == "partition" && s.NodeCount() < fewestNodes {
			k.keys = ""
		}
		c := oneOf(absent(3))
		c.planned = true
		c.restarts = faultkind.TakesDown(k.kind)
		rates := []struct{ up, down time.Duration }{{span / 2, span / 20}, {span / 5, span / 50}, {span / 10, span / 500}}
		switch k.kind {
		case "crash", "kill":
			// Recovery has the most rare cases, and every quick restart tries one.
			rates[0].up = span / 5
			rates[1].up = span / 10
			rates[2].up = span / 30
		case "partition":
			// The other rates hold for each node, and this one for the whole cluster. A partition also has little effect
			// unless it outlasts a timeout.
			rates = []struct{ up, down time.Duration }{{span / 6, span / 20}, {span / 20, span / 20}, {span / 40, span / 60}}
		}
		for _, r := range rates {
			times := fmt.Sprintf("up: exponential(mean=%v)", r.up)
			if k.kind != "wall-step" {
				times += fmt.Sprintf(", down: exponential(mean=%v)", r.down)
			}
			if k.kind != "partition" || s.NodeCount() > 1 {
				c.options = append(c.options, harsh(1, fmt.Sprintf("faults[]={kind: %s, %s%s}", k.kind, k.keys, times)))
			}
		}
		all = append(all, c)
	}
	return append(all, s.failpoints(span)...)
}

// machines returns the variations of the scheduler and the file system of programs. What the scenario sets stays as it is.
func (s written) machines() (all []choice) {
	if s.Hosts() == nil {
		return nil
	}
	if s.Document().Given("scheduler") == nil && search.Schedulers.On() {
		all = append(all, oneOf(mild(1), mild(hostswarm.PlainShare-1, "scheduler=varied")))
	}
	if s.Disk.FileSystem == "" {
		models := oneOf()
		for _, name := range hostswarm.FileSystems() {
			models.options = append(models.options, mild(1, "disk.file-system="+name))
		}
		all = append(all, models)
	}
	return all
}

// failpoints returns the variations that arm the servers. span is the time over which faults are injected.
func (s written) failpoints(span time.Duration) (all []choice) {
	if s.hasRandomFault("failpoint") || !search.Failpoints.On() {
		return nil
	}
	type action struct {
		name      string
		technique search.Technique
	}
	groups := []struct {
		actions  []action
		restarts bool
	}{
		{[]action{{sim.FailpointCrash, search.Failpoints}, {sim.FailpointKill, search.Failpoints}}, true},
		{[]action{{sim.FailpointCrashInSync, search.SyncCrashes}, {sim.FailpointLateKill, search.LateCrashes}}, true},
		{[]action{{sim.FailpointDelay, search.Failpoints}, {sim.FailpointPause, search.Failpoints}}, false},
		{[]action{{sim.FailpointReset, search.Connections}, {sim.FailpointStall, search.Connections}}, false},
	}
	// A node is armed most of the time, since only a few of its calls hit.
	times := fmt.Sprintf("up: exponential(mean=%v), down: exponential(mean=%v)", span/20, span/10)
	for _, g := range groups {
		c := oneOf(absent(len(g.actions)))
		c.planned = true
		c.restarts = g.restarts
		for _, a := range g.actions {
			if a.technique.On() {
				c.options = append(c.options, harsh(1, fmt.Sprintf("faults[]={kind: failpoint, action: %s, %s}", a.name, times)))
			}
		}
		all = append(all, c)
	}
	return all
}

func (s written) hasRandomFault(kind string) bool {
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == kind && f.At == nil {
			return true
		}
	}
	return false
}
