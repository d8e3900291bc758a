package faultwords

import (
	"reflect"
	"testing"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

func TestHoldsAndBlocksAreDescribed(t *testing.T) {
	for _, c := range []struct {
		text string
		is   sim.Impairment
		want string
	}{
		{"hold {n0} -/> {n1} type Prepare sent within 1s as h", sim.Impairment{Type: sim.Holding},
			"the network begins to hold back the Prepare messages from n0 to n1 (those sent within 1s)"},
		{"block {n0} | {n1}", sim.Impairment{Type: sim.Blocking}, "the network begins to drop the messages between n0 and n1"},
		{`block all type "x: heal y"`, sim.Impairment{Type: sim.Blocking}, "the network begins to drop the x: heal y messages"},
		{"heal h", sim.Impairment{Type: sim.Holding, Healed: true}, "the network releases the messages that it held back"},
		{"heal k", sim.Impairment{Type: sim.Blocking, Healed: true}, "the network stops dropping messages"},
	} {
		if got := (Teller{}).Clause(sim.Nobody, actions.OfEvent(c.text), c.text, &c.is); got != c.want {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestEveryKindOfFaultHasASentence(t *testing.T) {
	sentences := map[string]string{
		"crash n1":                               "n1 crashed",
		"crash n1 after effect 2":                "n1 crashed in its next handler",
		"recover n1":                             "n1 restarted",
		"pause n1":                               "n1 was paused",
		"resume n1":                              "n1 resumed",
		"cut {n2 n0} | {n1}":                     "a partition separated n1 from n0 and n2",
		"cut {n2 n0} -/> {n1}":                   "a partition blocked messages from n0 and n2 to n1",
		"step clock of n1 by 1.234567s":          "n1's clock jumped forward by 1.235s",
		"reset clock of n1":                      "n1's monotonic clock started again at 0, as after a reboot",
		"step wall clock of n1 by -40ms":         "n1's wall clock stepped by -40ms",
		"lie n1 by [$Node]":                      "n1 began to lie in its messages ([$Node])",
		"omit sends of n1 with 1":                "n1 began to lose its messages",
		"omit receives of n1 from {n0} with 0.5": "n1 began to lose 50 % of its incoming messages from n0",
		"slow n1 by 3":                           "n1 began to run 3 times slower",
		"slow n1 by 1 with handlers of 2ms":      "n1 began to take 2ms for each message",
		"drift clock of n1 by -200ppm":           "n1's clock began to run 0.02 % slow",
		"slow disk of n1 by 2.5":                 "n1's disk began to run 2.5 times slower",
		"fill disk of n1":                        "n1's disk began to refuse writes because it is full",
		"crash n1 losing its disk":               "n1 lost everything on its disk",
		"crash n1 restoring its backup":          "n1's disk was replaced by its last backup",
		"lose writes of n1 with 1 at most 2":     "n1's disk began to lose its writes (at most 2)",
		"tear writes of n1 with 0.1":             "n1's disk began to tear 10 % of its writes",
		`rot n1 "log"`:                           `a record with the key "log" on n1's disk was corrupted`,
		"rot n1 undetected":                      "a record on n1's disk was corrupted without detection",
		"back up disk of n1":                     "n1's disk was backed up",
		"disturb all losing 1":                   "the network began to lose the messages",
		"disturb {n0} -/> all delaying 1s":       "the network began to add a delay of 1s to the messages from n0 to any node",
		"hold all":                               "the network began to hold back the messages",
		"block {n0} | {n1 n2}":                   "the network began to drop the messages from n0 to n1 and n2, and back",
		"fail requests of n1 with 0.25":          "n1 began to return errors for 25 % of its requests",
		"ask n1 to transfer with {n2}":           "an operator sent n1 the command “transfer” for n2",
		"kill n1":                                "n1 received SIGKILL",
		"terminate n1":                           "n1 received SIGTERM",
		"upgrade n1 to v2":                       "n1 was upgraded to v2",
		"arm n1 with crash failpoints":           "n1 began to hit failpoints (crash)",
	}
	tested := map[reflect.Type]bool{}
	for text, want := range sentences {
		a := actions.OfEvent(text)
		tested[reflect.TypeOf(a)] = true
		if got := (Teller{Past: true}).Action(a); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	for _, kind := range sim.ActionKinds() {
		if _, class := sim.Classify(kind.Zero); class != "" && !tested[reflect.TypeOf(kind.Zero)] {
			t.Errorf("%T has no sentence in this test", kind.Zero)
		}
	}
}

func TestHealIsDescribedByTheTypeOfImpairment(t *testing.T) {
	for of, want := range map[sim.ImpairmentType]string{
		sim.Omitting:  "n1 stops losing messages",
		sim.Lying:     "n1 stops lying",
		sim.Drifting:  "n1's clock returns to normal",
		sim.DiskFault: "n1's disk returns to normal",
		sim.Slowed:    "n1 returns to normal",
		"":            "n1 returns to normal",
	} {
		e := &sim.Event{Kind: sim.Custom, Node: 1, Impairment: &sim.Impairment{Type: of, Healed: true}}
		if got := (Teller{}).Event(e); got != want {
			t.Errorf("%q: got %q, want %q", of, got, want)
		}
	}
}

func TestHealOfEveryTypeOfImpairmentHasOneSentence(t *testing.T) {
	for _, kind := range sim.ActionKinds() {
		if kind.Impairs != "" && kind.HealWords != "" && kind.HealWords != healWords(kind.Impairs) {
			t.Errorf("%T has HealWords %q, want those of its type, %q", kind.Zero, kind.HealWords, healWords(kind.Impairs))
		}
	}
}
