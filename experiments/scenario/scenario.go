package scenario

import (
	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/experiments/scenario/internal/hardware"
	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/search"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// Scenario describes a simulation: the nodes, the protocol, the network, clocks and disks, the faults to inject, and
// the checks. [Catalog.Read] parses one, [Catalog.Schema] returns its JSON Schema, and [Scenario.Plan] binds it to a
// seed.
type Scenario struct {
	Name         string             `yaml:"name" jsonschema:"pattern=^[a-z0-9][a-z0-9.-]*$,maxLength=60" jsonschema_description:"name of the runs and their output directories; default: the file's name"`
	About        string             `yaml:"about" jsonschema_description:"the question that the scenario answers, in one sentence"`
	Study        string             `yaml:"study" jsonschema:"minLength=1,maxLength=60" jsonschema_description:"built-in study that adds its metrics, checks and plots to runs and sweeps (lightcone list studies); a copy of a study keeps them through this key; default: none"`
	Protocol     string             `yaml:"protocol" jsonschema:"required" jsonschema_description:"protocol that every node runs (lightcone list protocols)"`
	Params       any                `yaml:"params" jsonschema_description:"the protocol's parameters; omitted ones have the protocol's defaults"`
	Nodes        int                `yaml:"nodes" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"number of nodes that run the protocol, numbered from 0; default: one per region"`
	Regions      []string           `yaml:"regions" jsonschema:"minItems=1" jsonschema_description:"regions of the nodes, from network.matrix, assigned round robin"`
	Leader       Preference         `yaml:"leader" jsonschema_description:"where the leader should be: a site, a zone such as sea.a, or a node number, or a list of them with the best first. The leader is moved to the best server that works and keeps up, at the start and after repairs. Any voter may still win an election; default: the leader stays where it is elected"`
	Witnesses    []int              `yaml:"witnesses" jsonschema:"minimum=0" jsonschema_description:"voters that should not lead, by node number. A witness keeps the log, and hands over if it wins an election; default: none"`
	Clients      *Clients           `yaml:"clients" jsonschema_description:"clients that send requests to the nodes, if the protocol serves clients. A number, such as 3, gives that many clients that send a steady load and retry, with timeouts that suit the network"`
	Duration     document.Duration  `yaml:"duration" jsonschema_description:"virtual time to simulate; default: until no events remain"`
	Until        string             `yaml:"until" jsonschema:"minLength=1,maxLength=100" jsonschema_description:"end the run when this coverage or liveness property first holds, such as 'a leader is elected' (lightcone list checks); the time is reported as the metric 'time until PROPERTY'"`
	WarmUp       document.Duration  `yaml:"warm-up" jsonschema_description:"initial period to exclude from the metrics; any metric that still includes it is marked"`
	Network      Network            `yaml:"network" jsonschema_description:"network model, or one of lan, wan, sync(delta=10ms), partial(gst=20s), async, and a latency such as 5ms..20ms; default: every message arrives after 1ms"`
	Timers       string             `yaml:"timers" jsonschema:"enum=auto" jsonschema_description:"auto: multiply the protocol's timers that params does not set, so that they suit the network's delays"`
	Clocks       Clocks             `yaml:"clocks" jsonschema_description:"clock model; default: every clock shows true time"`
	Disk         Disk               `yaml:"disk" jsonschema_description:"durable storage model; default: writes are durable at once"`
	Processor    *Processor         `yaml:"processor" jsonschema_description:"processor model of the servers; default: computation takes no time"`
	Faults       []Fault            `yaml:"faults" jsonschema_description:"faults to inject, at given or random times (lightcone list faults), such as {crash: leader, at: 10s} or {kind: crash, mtbf: 1h, mttr: 1m}"`
	Domains      *Domains           `yaml:"domains" jsonschema_description:"failure domains, such as zones and racks, and how they fail; default: none"`
	Budget       *FaultBudget       `yaml:"budget" jsonschema_description:"limit on simultaneous faults, and the time at which all faults end; default: no limit"`
	Limits       Limits             `yaml:"limits" jsonschema_description:"limits that end the run with the verdict 'limit reached'"`
	Checks       []string           `yaml:"checks" jsonschema:"uniqueItems=true" jsonschema_description:"checks to run (lightcone list checks): the protocol's properties; timing (the network obeyed its timing model); trace integrity (every message is accounted for, and no node runs while down); and checks of the client history such as linearizable, sequential and causal. Default: all that apply, and the history checks that the protocol promises; timing then gives only a note if the scenario's own faults break it"`
	Availability *Availability      `yaml:"availability" jsonschema_description:"how to measure the availability of the service; default: not measured"`
	Trace        Tracing            `yaml:"trace" jsonschema_description:"how much of the run to record, and how to draw it"`
	Defaults     string             `yaml:"defaults" jsonschema_description:"version of lightcone whose defaults apply, such as 0.9.0. Repros and page links of earlier versions get this key, so that they keep their runs; default: this version"`
	Caveat       string             `yaml:"caveat" jsonschema_description:"a sentence that is printed with the setup, such as what the scenario models"`
	NotModeled   []unmodeled.Gap    `yaml:"not-modeled" jsonschema:"maxItems=100" jsonschema_description:"faults and further cases whose effect on the real system the scenario does not model. A run that touches an entry prints its reason, stress gives no result for it, and a goal that depends on it is undecided; default: none"`
	Decides      *unmodeled.Decides `yaml:"decides" jsonschema_description:"the kinds of goal on which the model of a real system gives a verdict. All other goals are undecided; default: every goal gets one"`

	Vary     sweepspec.Vary       `yaml:"vary" jsonschema_description:"settings that a sweep varies (its factors). Each key maps to a list of values; use 'cases' to change several keys together. The sweep runs every combination, and the first factor varies slowest. A single run ignores this section, unless the scenario is incomplete without it; the run then takes the first level of each key that the scenario needs"`
	Seeds    *sweepspec.Seeds     `yaml:"seeds" jsonschema_description:"seeds that a sweep runs at every point of the grid; default: 1 to 30"`
	Measure  []string             `yaml:"metrics" jsonschema:"minItems=1,uniqueItems=true" jsonschema_description:"metrics that a sweep keeps, by id or name (lightcone list metrics); default: all"`
	Baseline sweepspec.LevelSet   `yaml:"baseline" jsonschema_description:"the setting with which a sweep compares the others, such as {policy: none}; runs are paired by seed"`
	Plot     []sweepspec.PlotSpec `yaml:"plot" jsonschema_description:"plots that a sweep draws"`
	Expect   []sweepspec.Expect   `yaml:"expect" jsonschema_description:"expected values of metrics, which a sweep checks"`
	Goals    []string             `yaml:"goals" jsonschema:"minItems=1,uniqueItems=true" jsonschema_description:"bounds on metrics, such as availability_by_time>99.99% or rto<30s, or survives=site for stress; sweep and stress name the points that meet all of them"`
	Full     document.Overrides   `yaml:"full" jsonschema_description:"overrides that --full applies to a sweep: {seeds: 10000, duration: 1h}"`

	Swarm sweepspec.Vary `yaml:"swarm" jsonschema_description:"settings that a hunt samples for each run, in the syntax of 'vary', with the simplest value first. This turns on --swarm, and replaces the default ranges for the same keys. A single run ignores this section"`

	source   string          // the file's text
	set      []string        // the overrides, key=value
	located  []string        // the overrides that name the files of Locate in a repro
	plain    spelling        // source and set in canonical spelling
	document *document.Value // the parsed file, with positions; its overrides are applied and its short forms expanded

	starter       *Input // the starter that the scenario was opened as, with its usual duration; otherwise nil
	example       *Input // the staged example that the name stands for, even if the starter has replaced it; or nil
	meaningOfName string // see MeaningOfName

	expansion short.Expansion
	written   *document.Value  // the file as parsed
	overrides []short.Override // those in set
	supplied  []short.Override // the first levels that complete the scenario; see completedByVary

	inSweep bool                 // it is a point, whose defaults suit the whole sweep; a single run ignores vary
	slowest func() short.Slowest // of its sweep; computed once, since every point needs it

	catalog *Catalog        // the protocols and studies that it may refer to
	files   *datafile.Set   // its data files
	own     *network.Matrix // the latency matrix from a data file; nil if there is none
	system  System          // Params, if they implement System
}

// System is implemented by the Params of a protocol that has its own scenario section, named after the protocol, which
// replaces the keys protocol and nodes. A System has its own clients, which keep no history. Package
// internal/services implements it.
type System interface {
	// Describe adds the section to the scenario schema.
	Describe(root *jsonschema.Schema)
	// Decode reads the section from a document, before schema validation.
	Decode(root *document.Value) document.Problems
	// Compose fills in the fields that follow from the section: Nodes, Regions, and the nodes of faults and domains. It
	// returns the given problems that still apply, and its own.
	Compose(s *Scenario, given document.Problems) document.Problems
	// RegionAt returns the value that sets a node's region, and its path.
	RegionAt(node int) (v *document.Value, path string)
	// Lanes returns the names of all nodes, including clients.
	Lanes() []string
	// Checks returns the names of the system's checks.
	Checks() []string
	// Bind adds the system's processes to a plan. The returned function starts collecting a world's statistics, and
	// must be called before the world runs. edits may be nil.
	Bind(p *Plan, edits *Edits) (open func(*sim.World, Execution) Books, err error)
}

// External is a System whose nodes are programs outside the simulator. Its runs are slow, and go on after the scenario's
// duration so that the clients can finish. Package internal/realcode/maelstrom implements it.
type External interface {
	System
	// Unrepeatable says why two runs of one seed may differ. It returns "" if they do not.
	Unrepeatable() string
}

// Hosted is an External system whose nodes have host names and report a history. Its Lanes are those names, and its Books
// are a [Driver]. Its Compose resolves the targets of faults. Package internal/realcode/programs implements it.
type Hosted interface {
	External
	// Roles returns the roles that its nodes can have.
	Roles() []string
}

// Driver is implemented by Books that advance the world themselves.
type Driver interface {
	// Advance runs the world up to a time, unless the run ends earlier.
	Advance(until sim.Time)
	// Finish ends the nodes, completes the result of the closed world, and returns the operations and their waits.
	Finish(r *sim.Result) (check.History, []kv.Wait)
	// Outages replaces a report's outages with those that the operations show.
	Outages(r *measure.Report)
}

// Books collects the statistics of one run of a System.
type Books interface {
	// Begin is called at the end of the warm-up.
	Begin()
	// Close adds verdicts, metrics, files and the Account to the outcome.
	Close(o *Outcome) error
}

// Account holds the extra results of simulating a system of services, beyond verdicts and metrics.
type Account struct {
	Asked, Answered int             // client operations in the whole run, and how many of them succeeded
	Findings        []string        // explanations of the results, one sentence each
	Headline        string          // what users saw, in one line
	Bottleneck      string          // the finding that names the bottleneck; "" if there is none
	SelfChecks      []string        // checks of the simulator itself, which are shown only when they fail
	Table           *report.Grid    // one row per service; nil for a Quick or Lean run
	Figures         []report.Figure // the plots among the files that have their own captions
	Fell            *trace.Focus    // where the first check failed; nil if none did
	Tabled          map[string]bool // the metrics that Table covers
	Books           Books
	Assumed         string // a note on the settings that an import marked as assumed; "" if there are none

	// Only an External system sets these.
	Operations   [][]uint64       // for each client, the numbers of the operations that it started, as in Edits.Operations
	Unrepeatable string           // why the run cannot be replayed; "" if it can
	BusyLoop     string           // a note on a goroutine that makes the run expensive; "" if there is none
	Slow         bool             // the run failed in a way that takes too long to repeat
	Aborted      bool             // the real machine ended the run, so another run may get further
	EventDigest  uint64           // the digest that lightcone 0.4 computed, if that is another; otherwise 0
	Source       string           // the scenario as a copy in another folder must be written; "" if that is no different
	Idle         bool             // no client did anything
	Servers      map[int]string   // where the operations of the history went, by ID, as far as that is known
	Choices      []search.Choices // the scheduling choices that differ from the default
	ChoiceLines  []search.Line    // describe those, if there are only a few
	Losses       []string         // what failpoints and power failures did, such as "1.5s a lost 48 unsynced bytes of /data/wal"

	Peers  search.Peers      // the names that differ between the logs of one bug's runs
	Causes map[string]string // the result.Verdict.Cause of each violated property that has one
}

// LastLosses returns as many of the last Losses as a failure summary has room for.
func (a *Account) LastLosses() []string {
	const limit = 4
	return a.Losses[max(0, len(a.Losses)-limit):]
}

// Network is the network model. Omitted fields have no effect.
type Network struct {
	Timing         *Timing               `yaml:"timing" jsonschema_description:"timing model that the network obeys; its guarantees override the other keys"`
	Latency        *document.Law         `yaml:"latency" jsonschema_description:"one-way delay, sampled independently for each message (lightcone list distributions)"`
	Matrix         string                `yaml:"matrix" jsonschema_description:"round-trip times between regions: aws, a CSV file next to the scenario, or inline CSV. The table has either the columns from, to and ms, or a row and a column per region. The one-way delay is half the round-trip time"`
	Jitter         *document.Law         `yaml:"jitter" jsonschema_description:"delay added to the matrix's one-way delay, sampled independently for each message"`
	Loss           *document.Probability `yaml:"loss" jsonschema_description:"probability that a message is lost, independently of others"`
	Drop           *[]string             `yaml:"drop" jsonschema_description:"individual messages to drop: n0->n1#3 is the third message that node 0 sends to node 1"`
	Bursts         *Bursts               `yaml:"bursts" jsonschema_description:"burst loss on each link (the Gilbert-Elliott model)"`
	Duplicate      *document.Probability `yaml:"duplicate" jsonschema_description:"probability that a message arrives twice"`
	DuplicateTypes *[]string             `yaml:"duplicate-types" jsonschema_description:"the only types of messages that 'duplicate' applies to, such as [AcceptOK]; default: all"`
	Reorder        *Reorder              `yaml:"reorder" jsonschema_description:"delay some messages, so that later ones overtake them"`
	FIFO           bool                  `yaml:"fifo" jsonschema_description:"deliver the messages on each link in order, whatever delays them"`
	Corrupt        *Corrupt              `yaml:"corrupt" jsonschema_description:"corrupt some messages in transit"`
	Bandwidth      *document.Rate        `yaml:"bandwidth" jsonschema_description:"bandwidth of each link; messages queue behind earlier ones"`
	Queue          *document.Size        `yaml:"queue" jsonschema_description:"buffer size of each link, if 'bandwidth' is set; messages that do not fit are lost; default: no limit"`
}

// LosesMessages reports whether Loss or Bursts loses messages at random. A timing model may deliver them after all.
func (n *Network) LosesMessages() bool {
	return n.LosesIndependently() || n.Bursts != nil && n.Bursts.Loss > 0
}

// LosesIndependently is like LosesMessages, but does not count Bursts. A hunt may replace only such losses with its own.
func (n *Network) LosesIndependently() bool { return n.Loss != nil && *n.Loss > 0 }

// losesSomeMessages is like LosesMessages, but does not count a loss of 100 %, which leaves nothing to chance.
func (n *Network) losesSomeMessages() bool {
	losesAll := n.Loss != nil && *n.Loss == 1 && n.Bursts == nil
	return n.LosesMessages() && !losesAll
}

// LosesOrCorruptsMessages is like LosesMessages, but also counts corruption, since receivers discard what they detect.
func (n *Network) LosesOrCorruptsMessages() bool {
	return n.LosesMessages() || n.Corrupt != nil && n.Corrupt.Share > 0
}

// dropped returns Drop, which is a pointer so that Network stays comparable.
func (n *Network) dropped() []string {
	if n.Drop == nil {
		return nil
	}
	return *n.Drop
}

// Timing selects one of the three timing models and sets its parameters.
type Timing struct {
	Model     string               `yaml:"model" jsonschema:"required,enum=synchronous,enum=partially-synchronous,enum=asynchronous" jsonschema_description:"synchronous: every message arrives within delta; partially-synchronous: within delta after gst; asynchronous: eventually"`
	Delta     *document.Law        `yaml:"delta" jsonschema_description:"upper bound on message delay, required unless asynchronous; for partially-synchronous it may be a distribution, sampled once per run"`
	GST       *document.Law        `yaml:"gst" jsonschema_description:"partially-synchronous: the global stabilization time, after which delta holds, or its distribution; default: delta always holds, but the nodes do not know it"`
	EarlyLoss bool                 `yaml:"early-loss" jsonschema_description:"partially-synchronous: messages lost before 'gst' stay lost"`
	Held      document.Probability `yaml:"held" jsonschema_description:"asynchronous, or before gst: share of messages that get a long delay, with a mean of 300ms and infinite variance"`
	Starved   *Spells              `yaml:"starved" jsonschema_description:"asynchronous, or before gst: periods in which a link holds all messages, and then delivers them at once"`
	Reversed  *Spells              `yaml:"reversed" jsonschema_description:"asynchronous, or before gst: periods in which a link delivers in reverse order"`
}

// Spells describes recurring periods by their share of the time and their mean length.
type Spells struct {
	Share document.Probability `yaml:"share" jsonschema:"required" jsonschema_description:"share of the time"`
	For   document.Duration    `yaml:"for" jsonschema:"required" jsonschema_description:"mean length of a period"`
}

// Bursts describes the Gilbert-Elliott model of burst loss by its observable parameters.
type Bursts struct {
	Loss   document.Probability `yaml:"loss" jsonschema:"required" jsonschema_description:"share of messages lost in the long run"`
	Length float64              `yaml:"length" jsonschema:"required,minimum=1,maximum=1000000" jsonschema_description:"mean number of consecutive messages lost"`
}

// Reorder delays a share of messages.
type Reorder struct {
	Share document.Probability `yaml:"share" jsonschema:"required" jsonschema_description:"share of messages delayed"`
	By    document.Law         `yaml:"by" jsonschema:"required" jsonschema_description:"extra delay"`
}

// Corrupt corrupts a share of messages.
type Corrupt struct {
	Share      document.Probability `yaml:"share" jsonschema:"required" jsonschema_description:"share of messages corrupted"`
	Undetected document.Probability `yaml:"undetected" jsonschema_description:"share of corrupted messages that receivers accept; the others are detected and discarded"`
}

// Clocks is the model of the nodes' clocks.
type Clocks struct {
	Offset *document.SignedLaw `yaml:"offset" jsonschema_description:"initial error of the wall clock, sampled for each node; a list gives each node its own"`
	Drift  *document.DriftLaw  `yaml:"drift" jsonschema_description:"clock rate error in ppm, % or a time per s, min, h or d, such as 1s/d, sampled for each node; a list gives each node its own"`
	Walk   *Walk               `yaml:"walk" jsonschema_description:"vary the rate error over time, as a bounded random walk"`
	Steps  []ClockStep         `yaml:"steps" jsonschema_description:"jumps of wall clocks at given times"`
	Sync   *Sync               `yaml:"sync" jsonschema_description:"synchronize wall clocks by exchanging messages over the network, with the method cristian, ntp or berkeley"`

	SkewLimit document.Duration `yaml:"skew-limit" jsonschema_description:"report when two wall clocks are first this far apart, as the metric time_to_skew_limit; it does not change the run"`
}

// Walk is a random walk of a clock's rate.
type Walk struct {
	Every document.Duration `yaml:"every" jsonschema:"required" jsonschema_description:"time between changes of the rate"`
	Step  document.DriftLaw `yaml:"step" jsonschema:"required" jsonschema_description:"change of the rate at each step, in ppm, % or ms/s"`
	Max   document.Drift    `yaml:"max" jsonschema:"required" jsonschema_description:"maximum rate error in either direction, in ppm, % or ms/s"`
}

// ClockStep is one jump of the wall clocks.
type ClockStep struct {
	At    document.Duration       `yaml:"at" jsonschema:"required" jsonschema_description:"time of the step"`
	By    document.SignedDuration `yaml:"by" jsonschema:"required" jsonschema_description:"size of the step; negative is backward"`
	Nodes []document.NodeRef      `yaml:"nodes" jsonschema_description:"nodes whose clocks jump; default: all"`
}

// Sync is periodic synchronization with one node's wall clock, or with the average of all.
type Sync struct {
	Method string            `yaml:"method" jsonschema:"required,enum=cristian,enum=ntp,enum=berkeley" jsonschema_description:"algorithm: Cristian's and NTP's follow a time server, and Berkeley's averages the clocks"`
	Server document.NodeRef  `yaml:"server" jsonschema_description:"time server, or the master of berkeley; default: node 0"`
	Every  document.Duration `yaml:"every" jsonschema:"required" jsonschema_description:"time between exchanges, on the node's own clock"`

	Timeout document.Duration `yaml:"timeout" jsonschema_description:"how long a node waits for a reply, at most 'every'; default: 1s or a third of 'every', whichever is less, or two round trips if the network is slower than that"`

	Slew        *document.DriftLaw `yaml:"slew" jsonschema_description:"greatest rate of a gradual correction, such as 500ppm; the wall clock then never goes backward; a list gives each node its own; default: each correction is a step"`
	CorrectRate document.Switches  `yaml:"correct-rate" jsonschema_description:"each node estimates its drift from its last 32 exchanges, and makes up for it on its wall clock; a list gives each node its own"`

	Tolerance document.Duration `yaml:"tolerance" jsonschema_description:"berkeley averages the largest set of clocks that are at most this far apart, and the other clocks are outliers; default: 1h"`
}

// Disk is the model of durable storage.
type Disk struct {
	Latency *document.Law        `yaml:"latency" list:"nodes" jsonschema_description:"time until a write is durable; a list gives each node its own"`
	Kept    document.Probability `yaml:"kept" jsonschema_description:"share of the writes in flight at a crash that survive it; the others are lost or torn"`
	Torn    document.Probability `yaml:"torn" jsonschema_description:"share of the writes in flight at a crash that are torn"`
	Sync    string               `yaml:"sync" jsonschema:"enum=parallel,enum=serial,enum=group" jsonschema_description:"parallel: writes overlap, so the disk never saturates; serial: one sync at a time, each taking 'latency' and covering the writes of one handler; group: the same, but all waiting writes share the next sync; default: parallel"`

	FileSystem string `yaml:"file-system" jsonschema:"enum=ext4,enum=ordered,enum=writeback,enum=posix" jsonschema_description:"with programs: what a power failure can do to unsynced changes, from the strongest model to the weakest; default: ordered"`
}

// JSONSchemaExtend lets the latency be a list.
func (Disk) JSONSchemaExtend(s *jsonschema.Schema) {
	latency := s.Properties.Value("latency")
	one := &jsonschema.Schema{Ref: latency.Ref}
	latency.Ref = ""
	latency.AnyOf = []*jsonschema.Schema{one, {Type: "array", Items: one}}
}

// Processor is the model of computation, and a ProcessorException changes it for some nodes or messages.
type (
	Processor          = hardware.Processor
	ProcessorException = hardware.ProcessorException
)

// Limits holds the limits that end a run.
type Limits struct {
	Events  int `yaml:"events" jsonschema:"minimum=1" jsonschema_description:"maximum number of handlers and faults executed; default: 100000000, or 10000000 for a protocol without a duration"`
	Pending int `yaml:"pending" jsonschema:"minimum=1,maximum=16777215" jsonschema_description:"maximum number of events pending at once"`
	Instant int `yaml:"instant" jsonschema:"minimum=1" jsonschema_description:"maximum number of events without time advancing"`
}

// Tracing controls how much of a run is recorded, and how it is drawn.
type Tracing struct {
	Level  string `yaml:"level" jsonschema:"enum=full,enum=messages,enum=faults" jsonschema_description:"full: everything; messages: omit timer-set and disk-write events; faults: only node starts, role changes, faults and lost messages; default: full"`
	Events int    `yaml:"events" jsonschema:"minimum=1,maximum=10000000" jsonschema_description:"maximum number of events to record; default: 100000"`
	Time   string `yaml:"time" jsonschema:"enum=true-time,enum=rank,enum=compressed,enum=own,enum=wall" jsonschema_description:"scale of the time axis in the space-time diagram: true-time, rank (one step per event), compressed (logarithmic gaps), or each node's own or wall clock; default: true-time"`
	Width  int    `yaml:"width" jsonschema:"minimum=320,maximum=20000" jsonschema_description:"width of the diagram in pixels; default: as needed"`
	Whole  bool   `yaml:"whole" jsonschema_description:"draw the run from its start; by default, a failed run is drawn from shortly before the failure"`
}

// Source returns the scenario's text in canonical spelling, such as 10m for 10 minutes.
func (s *Scenario) Source() string { return s.plain.source }

// Document returns the parsed scenario with its overrides applied and its short forms expanded. Every value has its position.
func (s *Scenario) Document() *document.Value { return s.document }

// Written returns the parsed source, which the caller must not change.
func (s *Scenario) Written() *document.Value { return s.written }

// Set returns the overrides that apply to the source, as key=value.
func (s *Scenario) Set() []string { return s.plain.set }

// Saved reports whether the scenario belongs to a saved run, which must stay readable under newer rules.
func (s *Scenario) Saved() bool { return s.files.Saved }

// spelling holds a scenario's text and overrides.
type spelling struct {
	source string
	set    []string
}

// Population returns the total number of nodes: those that run the protocol, plus the clients.
func (s *Scenario) Population() int {
	if s.Clients == nil {
		return s.NodeCount()
	}
	return s.NodeCount() + s.Clients.Count
}

// NodeCount returns the number of nodes that run the protocol.
func (s *Scenario) NodeCount() int {
	if s.Nodes == 0 {
		return len(s.Regions)
	}
	return s.Nodes
}

// System returns the scenario's System, or nil if the scenario has an ordinary protocol and nodes.
func (s *Scenario) System() System { return s.system }

// keepsHistory reports whether the scenario has clients whose operations are recorded.
func (s *Scenario) keepsHistory() bool {
	return s.Clients != nil && (s.system == nil || s.Hosts() != nil)
}

// IsExternal reports whether the scenario's system is [External].
func (s *Scenario) IsExternal() bool {
	_, ok := s.system.(External)
	return ok
}

// Hosts returns the names of the nodes if the scenario's system is [Hosted], and otherwise nil.
func (s *Scenario) Hosts() []string {
	if h, ok := s.system.(Hosted); ok {
		return h.Lanes()
	}
	return nil
}

// Unrepeatable says why two runs of one seed may differ. It returns "" if they do not.
func (s *Scenario) Unrepeatable() string {
	if x, ok := s.system.(External); ok {
		return x.Unrepeatable()
	}
	return ""
}

// Pace describes the runs of a scenario to a search.
type Pace struct {
	Startup  uint64   // the cost of starting a run, in events
	Shortest sim.Time // the shortest run that is worth trying
	Reseeds  bool     // a sim.Reseed reaches all random choices
	Settles  bool     // the faults end before the final checks, so that every check applies to every run
	Paced    bool     // the nodes decide how long a run must be, so a hunt must not shorten it
	Opaque   bool     // the nodes show too little of their state to guide a hunt, so its seeds are independent
}

// Pace returns the pace of the scenario's System, if that has a method Pace, and otherwise that of handlers.
func (s *Scenario) Pace() Pace {
	if own, ok := s.system.(interface{ Pace() Pace }); ok {
		return own.Pace()
	}
	return Pace{Reseeds: true}
}
