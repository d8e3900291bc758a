package sim

import (
	"reflect"
	"slices"
)

// ActionKind describes one type of action of this package. Printing, parsing, minimizing and triage read it.
type ActionKind struct {
	Zero  Action     // the zero value of the type
	Name  string     // what a report calls such faults, such as "slow disk"; see [Classify]
	Class FaultClass // empty for an action that is no fault, such as a repair

	// Syntax is the action's text in a fault plan, or "" if a plan cannot hold the action. $Node stands for the field
	// Node, and $Links for the fields From, OneWay and To. A clause in brackets ends with a field, and is left out if
	// that field is zero.
	Syntax string

	endedBy Action         // Recover{}, Resume{}, Heal{} or nil
	impairs ImpairmentType // for a Condition or a Lie
}

// actionKinds has a row for each type of action. If a text fits two rows equally badly, the error is that of the first.
var actionKinds = [...]ActionKind{
	{Zero: Crash{}, Name: "crash", Class: ClassCrash, endedBy: Recover{},
		Syntax: "crash $Node"},
	{Zero: Recover{},
		Syntax: "recover $Node"},
	{Zero: CrashDuring{}, Name: "crash", Class: ClassCrash, endedBy: Recover{},
		Syntax: "crash $Node after effect $After"},
	{Zero: Pause{}, Name: "pause", Class: ClassPause, endedBy: Resume{},
		Syntax: "pause $Node"},
	{Zero: Resume{},
		Syntax: "resume $Node"},
	{Zero: Cut{}, Name: "partition", Class: ClassNetwork, endedBy: Heal{},
		Syntax: "cut [$Name] $From $OneWay $To"},
	{Zero: Heal{},
		Syntax: "heal [$Name]"},
	{Zero: StepClock{}, Name: "clock step", Class: ClassClock,
		Syntax: "step clock of $Node by $By"},
	{Zero: StepWall{}, Name: "clock step", Class: ClassClock,
		Syntax: "step wall clock of $Node by $By"},
	{Zero: Lie{}, Name: "Byzantine node", Class: ClassOther, endedBy: Heal{}, impairs: Lying,
		Syntax: "lie $Node by $How [as $Name]"},
	{Zero: OmitSends{}, Name: "omitted messages", Class: ClassNetwork, endedBy: Heal{}, impairs: Omitting,
		Syntax: "omit sends of $Node [to $Peers] with $P [at most $Max] [as $Name]"},
	{Zero: OmitReceives{}, Name: "omitted messages", Class: ClassNetwork, endedBy: Heal{}, impairs: Omitting,
		Syntax: "omit receives of $Node [from $Peers] with $P [at most $Max] [as $Name]"},
	{Zero: Slow{}, Name: "slow node", Class: ClassPause, endedBy: Heal{}, impairs: Slowed,
		Syntax: "slow $Node by $Factor [with handlers of $Work] [as $Name]"},
	{Zero: Drift{}, Name: "clock drift", Class: ClassClock, endedBy: Heal{}, impairs: Drifting,
		Syntax: "drift clock of $Node by $PPM [as $Name]"},
	{Zero: SlowDisk{}, Name: "slow disk", Class: ClassDisk, endedBy: Heal{}, impairs: DiskFault,
		Syntax: "slow disk of $Node by $Factor [as $Name]"},
	{Zero: FullDisk{}, Name: "full disk", Class: ClassDisk, endedBy: Heal{}, impairs: DiskFault,
		Syntax: "fill disk of $Node [as $Name]"},
	{Zero: LoseDisk{}, Name: "lost disk", Class: ClassCrash, endedBy: Recover{},
		Syntax: "crash $Node losing its disk"},
	{Zero: OldDisk{}, Name: "crash", Class: ClassCrash, endedBy: Recover{},
		Syntax: "crash $Node restoring its backup"},
	{Zero: LoseWrites{}, Name: "damaged writes", Class: ClassDisk, endedBy: Heal{}, impairs: DiskFault,
		Syntax: "lose writes of $Node with $P [at most $Max] [as $Name]"},
	{Zero: TearWrites{}, Name: "damaged writes", Class: ClassDisk, endedBy: Heal{}, impairs: DiskFault,
		Syntax: "tear writes of $Node with $P [at most $Max] [as $Name]"},
	{Zero: Rot{}, Name: "bit rot", Class: ClassDisk,
		Syntax: "rot $Node [$Key] [$Undetected]"},
	{Zero: Backup{}, Name: "backup", Class: ClassOther,
		Syntax: "back up disk of $Node"},
	{Zero: Disturb{}, Name: "disturbed link", Class: ClassNetwork, endedBy: Heal{}, impairs: Disturbed,
		Syntax: "disturb $Links [losing $Loss] [delaying $Delay] [jitter $Jitter] [as $Name]"},
	{Zero: Hold{}, Name: "held messages", Class: ClassNetwork, endedBy: Heal{}, impairs: Holding,
		Syntax: "hold $Links [type $Type] [sent within $For] [as $Name]"},
	{Zero: Block{}, Name: "blocked messages", Class: ClassNetwork, endedBy: Heal{}, impairs: Blocking,
		Syntax: "block $Links [type $Type] [as $Name]"},
	{Zero: FailRequests{}, Name: "failed requests", Class: ClassOther, endedBy: Heal{}, impairs: Failing,
		Syntax: "fail requests of $Node with $P [as $Name]"},
	{Zero: Ask{}, Name: "operator request", Class: ClassOther,
		Syntax: "ask $Node to $Operation [with $With]"},
	{Zero: Kill{}, Name: "kill", Class: ClassCrash, endedBy: Recover{},
		Syntax: "kill $Node"},
	{Zero: Terminate{}, Name: "SIGTERM", Class: ClassCrash, endedBy: Recover{},
		Syntax: "terminate $Node [with grace $Grace]"},
	{Zero: Upgrade{}, Name: "upgrade", Class: ClassCrash, endedBy: Recover{},
		Syntax: "upgrade $Node to $Version [with grace $Grace]"},
	{Zero: Failpoints{}, endedBy: Heal{}, impairs: Armed, // a Classifier, since its class depends on its effect
		Syntax: "arm $Node with $How failpoints [as $Name]"},
	{Zero: Reseed{}},
}

// ActionKinds describes the actions of this package that a [Fault] can return.
func ActionKinds() []ActionKind { return slices.Clone(actionKinds[:]) }

// kindOf returns the row of an action, or nil if it has none.
func kindOf(a Action) *ActionKind {
	t := reflect.TypeOf(a)
	for i := range actionKinds {
		if reflect.TypeOf(actionKinds[i].Zero) == t {
			return &actionKinds[i]
		}
	}
	return nil
}

// FaultClass is a broad class of faults, by which triage splits failures: "needs a crash". Faults of one class can
// often replace each other: most bugs that a kill exposes, a power failure exposes too. Finer classes would split one
// bug into several groups.
type FaultClass string

// The classes of faults.
const (
	ClassCrash   FaultClass = "a crash" // anything that stops or restarts a node
	ClassNetwork FaultClass = "a network fault"
	ClassPause   FaultClass = "a pause"
	ClassDisk    FaultClass = "a disk fault"
	ClassClock   FaultClass = "a clock fault"
	ClassOther   FaultClass = "another fault" // such as an operator's request or a Byzantine node
)

// Classifier is an action that states what kind of fault it is.
type Classifier interface {
	// Classify returns what a report calls such faults, such as "reboot", and one of the classes above. The class is
	// empty if the action is no fault.
	Classify() (name string, class FaultClass)
}

// Classify returns the name and the class of a fault. An action of another package is named by its text and has
// [ClassOther], unless it is a [Classifier].
func Classify(a Action) (name string, class FaultClass) {
	if c, ok := a.(Classifier); ok {
		return c.Classify()
	}
	if kind := kindOf(a); kind != nil {
		return kind.Name, kind.Class
	}
	return a.String(), ClassOther
}
