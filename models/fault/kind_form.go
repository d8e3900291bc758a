package fault

import (
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// Form defines a kind of fault for scenarios and their notes: its keys, and the action that it injects. Several forms may
// share one sim.ActionKind, as isolate, mute and partition do.
type Form struct {
	Name  string   // the value of Spec.Kind
	Takes []string // the keys that a Spec of this kind may have

	requiredKeys []string                    // the required keys, which set the severity
	kind         Kind                        // the node fault that generators inject, or noKind
	action       func(*arguments) sim.Action // builds the action that starts the fault
	generator    func(*Spec) Law             // for noKind: builds the generator for a recurring fault
	verb         string                      // the verb for warnings, such as "are muted"; "" means "are hit by"
	effectEvent  sim.Kind                    // for recover, resume and heal: the kind of event that shows that it took effect
	noEffect     string                      // the explanation if that event is missing
}

// noKind is the Kind of a Form that is not a lasting fault of one node, such as a partition or a clock step.
const noKind Kind = 255

// arguments holds the arguments of one action.
type arguments struct {
	Spec
	node     sim.NodeID
	name     string // the name by which Heal ends it
	effects  int
	stepSize time.Duration
}

// forms defines every kind of fault, in display order. Entries that have a Kind follow the order of the Kind constants.
var forms = [...]Form{
	{Name: "crash", kind: Crash, Takes: lastingKeys("effect reboot stagger"), verb: "crash",
		action: func(d *arguments) sim.Action { return sim.Crash{Node: d.node} }},
	{Name: "recover", kind: noKind, Takes: words("at node nodes"), effectEvent: sim.Recovered, noEffect: "the node was not down",
		action: func(d *arguments) sim.Action { return sim.Recover{Node: d.node} }},
	{Name: "stop", kind: Stop, Takes: words("at node nodes up"), verb: "stop",
		action: func(d *arguments) sim.Action { return sim.Crash{Node: d.node} }},
	{Name: "midway", kind: Midway, Takes: lastingKeys("effect reboot"), // written in a Spec as a crash with an effect
		action: func(d *arguments) sim.Action { return sim.CrashDuring{Node: d.node, After: d.effects} }},
	{Name: "pause", kind: Pause, Takes: lastingKeys(""), verb: "pause",
		action: func(d *arguments) sim.Action { return sim.Pause{Node: d.node} }},
	{Name: "resume", kind: noKind, Takes: words("at node nodes"), effectEvent: sim.Resumed, noEffect: "the node was not paused",
		action: func(d *arguments) sim.Action { return sim.Resume{Node: d.node} }},
	{Name: "isolate", kind: Isolate, Takes: lastingKeys(""), verb: "are isolated", action: cutOff},
	{Name: "mute", kind: Mute, Takes: lastingKeys(""), verb: "are muted",
		action: func(d *arguments) sim.Action { return sim.Cut{Name: d.name, From: d.From, To: d.To, OneWay: true} }},
	{Name: "deafen", kind: Deafen, Takes: lastingKeys(""), verb: "are deafened",
		action: func(d *arguments) sim.Action { return sim.Cut{Name: d.name, From: d.To, To: d.From, OneWay: true} }},
	{Name: "partition", kind: noKind, Takes: words("at for node nodes from to one-way name every up down shapes"),
		action: cutOff, generator: partitionGenerator},
	{Name: "heal", kind: noKind, Takes: words("at name"), effectEvent: sim.CutHealed, noEffect: "there was nothing to heal",
		action: func(d *arguments) sim.Action { return sim.Heal{Name: d.name} }},
	{Name: "omit-send", kind: OmitSend, Takes: lastingKeys("p max peers"), requiredKeys: words("p"),
		action: func(d *arguments) sim.Action {
			return sim.OmitSends{Name: d.name, Node: d.node, P: d.P, Max: d.Max, Peers: d.Peers}
		}},
	{Name: "omit-receive", kind: OmitReceive, Takes: lastingKeys("p max peers"), requiredKeys: words("p"),
		action: func(d *arguments) sim.Action {
			return sim.OmitReceives{Name: d.name, Node: d.node, P: d.P, Max: d.Max, Peers: d.Peers}
		}},
	{Name: "slow", kind: Slow, Takes: lastingKeys("factor work"), requiredKeys: words("factor"),
		action: func(d *arguments) sim.Action {
			return sim.Slow{Name: d.name, Node: d.node, Factor: d.Factor, Work: d.Work}
		}},
	{Name: "drift", kind: Drift, Takes: lastingKeys("ppm"), requiredKeys: words("ppm"),
		action: func(d *arguments) sim.Action { return sim.Drift{Name: d.name, Node: d.node, PPM: d.PPM} }},
	{Name: "clock-step", kind: noKind, Takes: words("at node nodes by every up"), requiredKeys: words("by"),
		action:    func(d *arguments) sim.Action { return sim.StepClock{Node: d.node, By: d.stepSize} },
		generator: func(s *Spec) Law { return ClockSteps{Name: s.Name, Nodes: s.Nodes, Every: s.up(), By: s.By} }},
	{Name: "wall-step", kind: noKind, Takes: words("at node nodes by every up"), requiredKeys: words("by"),
		action:    func(d *arguments) sim.Action { return sim.StepWall{Node: d.node, By: d.stepSize} },
		generator: func(s *Spec) Law { return WallSteps{Name: s.Name, Nodes: s.Nodes, Every: s.up(), By: s.By} }},
	{Name: "disk-slow", kind: DiskSlow, Takes: lastingKeys("factor"), requiredKeys: words("factor"),
		action: func(d *arguments) sim.Action { return sim.SlowDisk{Name: d.name, Node: d.node, Factor: d.Factor} }},
	{Name: "disk-full", kind: DiskFull, Takes: lastingKeys(""),
		action: func(d *arguments) sim.Action { return sim.FullDisk{Name: d.name, Node: d.node} }},
	{Name: "disk-lost", kind: DiskLost, Takes: lastingKeys(""),
		action: func(d *arguments) sim.Action { return sim.LoseDisk{Node: d.node} }},
	{Name: "disk-old", kind: DiskOld, Takes: lastingKeys(""),
		action: func(d *arguments) sim.Action { return sim.OldDisk{Node: d.node} }},
	{Name: "backup", kind: noKind, Takes: words("at node nodes"),
		action: func(d *arguments) sim.Action { return sim.Backup{Node: d.node} }},
	{Name: "lose-writes", kind: LoseWrites, Takes: lastingKeys("p max"), requiredKeys: words("p"),
		action: func(d *arguments) sim.Action { return sim.LoseWrites{Name: d.name, Node: d.node, P: d.P, Max: d.Max} }},
	{Name: "tear-writes", kind: TearWrites, Takes: lastingKeys("p max"), requiredKeys: words("p"),
		action: func(d *arguments) sim.Action { return sim.TearWrites{Name: d.name, Node: d.node, P: d.P, Max: d.Max} }},
	{Name: "rot", kind: noKind, Takes: words("at node nodes key undetected every up"),
		action: func(d *arguments) sim.Action { return sim.Rot{Node: d.node, Key: d.Key, Undetected: d.Undetected} },
		generator: func(s *Spec) Law {
			return Rots{Name: s.Name, Nodes: s.Nodes, Every: s.up(), Key: s.Key, Undetected: s.Undetected}
		}},
	{Name: "disturb", kind: noKind, Takes: words("at for from to one-way name loss delay jitter every up down"),
		action: func(d *arguments) sim.Action {
			return sim.Disturb{Name: d.name, From: d.From, To: d.To, OneWay: d.OneWay, Loss: d.Loss, Delay: d.Delay, Jitter: d.Jitter}
		},
		generator: func(s *Spec) Law {
			return Bursts{Name: s.Name, From: s.From, To: s.To, OneWay: s.OneWay, Up: s.up(), Down: s.down(), Loss: s.Loss, Delay: s.Delay, Jitter: s.Jitter}
		}},
	{Name: "lie", kind: Lie, Takes: lastingKeys("how"), requiredKeys: words("how"),
		action: func(d *arguments) sim.Action { return sim.Lie{Name: d.name, Node: d.node, How: d.How} }},
	{Name: "errors", kind: Errors, Takes: lastingKeys("p"), verb: "return errors",
		action: func(d *arguments) sim.Action { return sim.FailRequests{Name: d.name, Node: d.node, P: d.P} }},
	{Name: "ask", kind: noKind, Takes: words("at node nodes operation peers every up"), requiredKeys: words("operation"),
		action: func(d *arguments) sim.Action { return sim.Ask{Node: d.node, Operation: d.Operation, With: d.Peers} },
		generator: func(s *Spec) Law {
			return Asks{Name: s.Name, Nodes: s.Nodes, Every: s.up(), Operation: s.Operation, With: s.Peers}
		}},
	{Name: "kill", kind: Kill, Takes: lastingKeys("stagger"), verb: "are killed",
		action: func(d *arguments) sim.Action { return sim.Kill{Node: d.node} }},
	{Name: "terminate", kind: Terminate, Takes: lastingKeys("grace stagger"), verb: "are terminated",
		action: func(d *arguments) sim.Action { return sim.Terminate{Node: d.node, Grace: d.Grace} }},
	{Name: "upgrade", kind: Upgrade, Takes: lastingKeys("version grace stagger"), requiredKeys: words("version"), verb: "are upgraded",
		action: func(d *arguments) sim.Action { return sim.Upgrade{Node: d.node, Version: d.Version, Grace: d.Grace} }},
	{Name: "failpoint", kind: Failpoint, Takes: lastingKeys("action"), requiredKeys: words("action"), verb: "have failpoints",
		action: func(d *arguments) sim.Action { return sim.Failpoints{Name: d.name, Node: d.node, How: d.Action} }},
}

// cutOff returns the cut between the sides From and To.
func cutOff(d *arguments) sim.Action {
	return sim.Cut{Name: d.name, From: d.From, To: d.To, OneWay: d.OneWay}
}

// partitionGenerator returns the generator for a recurring partition: one with random sides if the spec names none, and
// otherwise one that repeats the same cut.
func partitionGenerator(s *Spec) Law {
	if s.From == nil {
		return Partitions{Name: s.Name, Shapes: s.Shapes, Up: s.up(), Down: s.down()}
	}
	return Flapping{Name: s.Name, From: s.From, To: s.To, OneWay: s.OneWay, Up: s.up(), Down: s.down()}
}

// words splits a space-separated list of scenario keys.
func words(list string) []string { return strings.Fields(list) }

// lastingKeys returns the scenario keys accepted by a node fault that has a duration: the common keys, plus the
// space-separated keys in own.
func lastingKeys(own string) []string {
	return words("at for node nodes " + own + " every up down crews trace zero")
}

// Forms returns the kinds of faults that a [Spec] can name. Midway is not included, because it is written as a crash
// with an Effect.
func Forms() []Form {
	return slices.DeleteFunc(slices.Clone(forms[:]), func(f Form) bool { return f.kind == Midway })
}

// FormOf returns the entry of [Forms] with the given name.
func FormOf(name string) (Form, bool) {
	f := formOf(name)
	if f == nil || f.kind == Midway {
		return Form{}, false
	}
	return *f, true
}

// Sample returns the action of this kind of fault with no target and no settings, so that its type can be inspected.
func (f *Form) Sample() sim.Action { return f.action(&arguments{}) }

// Signals reports whether the fault sends a signal to a program. Only a sim.Supervised process can tell such a fault from a
// crash.
func (f *Form) Signals() bool { return f.kind == Kill || f.kind == Terminate || f.kind == Upgrade }

// NeedsProgram reports whether the fault applies only to nodes that run real programs.
func (f *Form) NeedsProgram() bool { return f.Signals() || f.kind == Failpoint }

// takesKey reports whether a Spec of this kind may have the given scenario key.
func (f *Form) takesKey(key string) bool { return slices.Contains(f.Takes, key) }

// isOnLinks reports whether the fault affects the links between two sets of nodes, as a partition or a disturbance does.
func (f *Form) isOnLinks() bool { return f.takesKey("to") }

// canMiss reports whether the action may find nothing to act on, as a heal, a recover or a resume may.
func (f *Form) canMiss() bool { return f.noEffect != "" }

// formOf returns the form with the given name, or nil.
func formOf(name string) *Form {
	for i := range forms {
		if forms[i].Name == name {
			return &forms[i]
		}
	}
	return nil
}

// form returns the kind's form, or nil.
func (k Kind) form() *Form {
	for i := range forms {
		if forms[i].kind == k && k != noKind {
			return &forms[i]
		}
	}
	return nil
}
