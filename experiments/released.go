package experiments

import (
	"io"
	"io/fs"

	"lightcone/experiments/availability"
	"lightcone/experiments/comparison"
	"lightcone/experiments/document"
	"lightcone/experiments/grid"
	"lightcone/experiments/hunt"
	availabilityraft "lightcone/experiments/internal/studies/availability-raft"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/experiments/sweep"
	"lightcone/experiments/table"
	"lightcone/experiments/topics"
	"lightcone/sim/trace"
)

// Deprecated: These aliases exist for compatibility. Use the types that they refer to.
type (
	Agreement           = result.Agreement
	Analysis            = scenario.Analysis
	Attached            = scenario.Attached
	Attachment          = scenario.Attachment
	Availability        = scenario.Availability
	AvailabilityCrews   = availability.Crews
	AvailabilityMission = availability.Mission
	AvailabilityPart    = availability.Part
	AvailabilityQuery   = availability.Query
	AvailabilityReport  = availability.Report
	AvailabilitySet     = availability.Set
	AvailabilitySets    = availability.Sets
	AvailabilityTarget  = availability.Target
	AvailabilityTree    = availability.Tree
	Bound               = grid.Bound
	Budget              = scenario.Budget
	BugFate             = hunt.BugFate
	BugSummary          = hunt.BugSummary
	BugsSummary         = hunt.BugsSummary
	Bursts              = scenario.Bursts
	CheckChange         = comparison.CheckChange
	Clients             = scenario.Clients
	ClockStep           = scenario.ClockStep
	Clocks              = scenario.Clocks
	Compared            = comparison.Compared
	ComparedCheck       = comparison.ComparedCheck
	ComparedDifference  = comparison.ComparedDifference
	ComparedRest        = comparison.ComparedRest
	ComparedResults     = comparison.ComparedResults
	ComparedSetting     = comparison.ComparedSetting
	ComparedSummary     = comparison.ComparedSummary
	ComparedVerdict     = comparison.ComparedVerdict
	Comparison          = availabilityraft.Comparison
	Corrupt             = scenario.Corrupt
	DiagramText         = availability.DiagramText
	Difference          = sweep.Difference
	Disk                = scenario.Disk
	Divergence          = result.Divergence
	DomainLevel         = scenario.DomainLevel
	Domains             = scenario.Domains
	Drift               = document.Drift
	DriftLaw            = document.DriftLaw
	Duration            = document.Duration
	Execution           = scenario.Execution
	Expect              = grid.Expect
	Expectation         = grid.Expectation
	Extent              = sweep.Extent
	FactorLevel         = grid.FactorLevel
	Failure             = hunt.Failure
	Fault               = scenario.Fault
	FaultBudget         = scenario.FaultBudget
	File                = result.File
	Finding             = grid.Finding
	Forced              = availabilityraft.Forced
	Formula             = document.Formula
	Frequency           = document.Frequency
	GapTerm             = availabilityraft.GapTerm
	Hunt                = hunt.Hunt
	HuntCheck           = hunt.Check
	HuntFailure         = hunt.FailureSummary
	HuntShrunk          = hunt.ShrunkSummary
	HuntSummary         = hunt.Summary
	Hunted              = hunt.Hunted
	Item                = topics.Item
	Keys                = scenario.Keys
	Law                 = document.Law
	LevelSet            = grid.LevelSet
	Limits              = scenario.Limits
	Manifest            = result.Manifest
	ManifestFile        = result.ManifestFile
	Measure             = result.Measure
	Mix                 = scenario.Mix
	Moment              = document.Moment
	NameList            = grid.NameList
	Network             = scenario.Network
	NodeRef             = document.NodeRef
	OnOff               = scenario.OnOff
	Outcome             = scenario.Outcome
	Override            = document.Override
	Overrides           = document.Overrides
	Pair                = availabilityraft.Pair
	Percent             = grid.Percent
	Plan                = scenario.Plan
	PlotSpec            = grid.PlotSpec
	Point               = grid.Point
	Probability         = document.Probability
	Problem             = document.Problem
	Problems            = document.Problems
	Rate                = document.Rate
	Reorder             = scenario.Reorder
	Replicated          = availabilityraft.Replicated
	Report              = scenario.Report
	Repro               = scenario.Repro
	Results             = comparison.Results
	Retry               = scenario.Retry
	Scenario            = scenario.Scenario
	Seeds               = grid.Seeds
	Setting             = grid.Setting
	SettingChange       = comparison.SettingChange
	Shrunk              = hunt.Shrunk
	SignedDuration      = document.SignedDuration
	SignedLaw           = document.SignedLaw
	Size                = document.Size
	Spells              = scenario.Spells
	Study               = scenario.Study
	Summary             = result.Summary
	SummaryDifference   = sweep.SummaryDifference
	SummaryExpectation  = sweep.SummaryExpectation
	SummaryFailure      = sweep.SummaryFailure
	SummaryMeasure      = result.SummaryMeasure
	SummaryVerdict      = result.SummaryVerdict
	Sweep               = sweep.Sweep
	SweepManifest       = sweep.Manifest
	SweepOptions        = sweep.Options
	SweepPlan           = sweep.Plan
	SweepSummary        = sweep.Summary
	Swept               = sweep.Swept
	SweptFailure        = sweep.Failure
	SweptFigure         = sweep.Figure
	SweptStudy          = sweep.Study
	Sync                = scenario.Sync
	Tally               = hunt.Tally
	Timing              = scenario.Timing
	Topic               = topics.Topic
	Tracing             = scenario.Tracing
	Trail               = trace.Trail
	TreeText            = availability.TreeText
	Variable            = grid.Variable
	Vary                = grid.Vary
	Verdict             = result.Verdict
	Walk                = scenario.Walk
	Watch               = scenario.Watch
	WatchedStudy        = sweep.WatchedStudy
	Way                 = availabilityraft.Way
	Workload            = scenario.Workload
)

// Deprecated: These constants exist for compatibility. Use the constants that they refer to.
const (
	Agreed               = grid.Agreed
	Agrees               = result.Agrees
	AtLeast              = grid.AtLeast
	AtMost               = grid.AtMost
	Contrary             = grid.Contrary
	DefaultEvents        = scenario.DefaultEvents
	DefaultEventsForever = scenario.DefaultEventsForever
	Differs              = result.Differs
	Exactly              = grid.Exactly
	Explained            = grid.Explained
	FalseAlarm           = grid.FalseAlarm
	HeadingErrors        = result.HeadingErrors
	HeadingWithin        = result.HeadingWithin
	MaxFiles             = scenario.MaxFiles
	MaxNodes             = scenario.MaxNodes
	MaxPlanSize          = sweep.MaxPlanSize
	MaxPoints            = grid.MaxPoints
	MaxReproSize         = scenario.MaxReproSize
	MaxSize              = document.MaxSize
	MaxTree              = availability.MaxTree
	Undecidable          = grid.Undecidable
	Unknown              = result.Unknown
	Unshown              = grid.Unshown
	Version              = scenario.Version
)

// Deprecated: Use result.Agree instead.
func Agree(m result.Measure) result.Agreement { return result.Agree(m) }

// Deprecated: Use result.Bounded instead.
func Bounded(measures []result.Measure) string { return result.Bounded(measures) }

// Deprecated: Use result.CanSave instead.
func CanSave(dir string) error { return result.CanSave(dir) }

// Deprecated: Run the study availability-raft, which Catalog opens by name.
func CompareAvailability(d availabilityraft.Replicated, seed uint64) (*availabilityraft.Comparison, error) {
	return availabilityraft.CompareAvailability(d, seed)
}

// Deprecated: Use comparison.Compare instead.
func CompareResults(first *comparison.Results, second *comparison.Results, measures []string) (*comparison.Compared, error) {
	return comparison.Compare(first, second, measures)
}

// Deprecated: Use grid.DefaultPlots instead.
func DefaultPlots(t *table.Table) []grid.PlotSpec { return grid.DefaultPlots(t) }

// Deprecated: Use document.Functions instead.
func Functions() []string { return document.Functions() }

// Deprecated: Use scenario.Hex instead.
func Hex(digest uint64) string { return scenario.Hex(digest) }

// Deprecated: Use result.InPercent instead.
func InPercent(m result.Measure) result.Measure { return result.InPercent(m) }

// Deprecated: Use availability.Lasting instead.
func Lasting(hours float64) string { return availability.Lasting(hours) }

// Deprecated: Use sweep.New instead.
func NewSweep(arg string, o sweep.Options) (*sweep.Sweep, error) { return sweep.New(Catalog(), arg, o) }

// Deprecated: Use Catalog().Open instead.
func Open(arg string, sets ...string) (*scenario.Scenario, scenario.Study, error) {
	return Catalog().Open(arg, sets...)
}

// Deprecated: Use availability.OpenDiagram instead.
func OpenDiagram(arg string, stdin io.Reader) (availability.DiagramText, error) {
	return availability.OpenDiagram(arg, stdin)
}

// Deprecated: Use availability.OpenTree instead.
func OpenTree(args []string, stdin io.Reader) (*availability.TreeText, io.Reader, error) {
	return availability.OpenTree(args, stdin)
}

// Deprecated: Use Catalog().Read instead.
func Read(name string, data []byte, sets ...string) (*scenario.Scenario, error) {
	return Catalog().Read(name, data, sets...)
}

// Deprecated: Use document.ReadFile instead.
func ReadFile(name string, most int64) ([]byte, error) { return document.ReadFile(name, most) }

// Deprecated: Use Catalog().ReadIn instead.
func ReadIn(dir fs.FS, name string, data []byte, sets ...string) (*scenario.Scenario, error) {
	return Catalog().ReadIn(dir, name, data, sets...)
}

// Deprecated: Use Catalog().ReadRepro instead.
func ReadRepro(name string, data []byte) (*scenario.Repro, error) {
	return Catalog().ReadRepro(name, data)
}

// Deprecated: Use comparison.ReadResults instead.
func ReadResults(dir string) (*comparison.Results, error) { return comparison.ReadResults(dir) }

// Deprecated: Use sweep.ReadPlan instead.
func ReadSweepPlan(name string, data []byte) (*sweep.Sweep, error) {
	return sweep.ReadPlan(Catalog(), name, data)
}

// Deprecated: Use sweep.Remeasured instead.
func Remeasured(a string, b string) bool { return sweep.Remeasured(a, b) }

// Deprecated: Use result.Save instead.
func Save(dir string, files []result.File) (err error) { return result.Save(dir, files) }

// Deprecated: Use result.SaveFile instead.
func SaveFile(name string, data []byte) error { return result.SaveFile(name, data) }

// Deprecated: Use Catalog().Schema instead.
func Schema() []byte { return Catalog().Schema() }

// Deprecated: Use hunt.Shrink instead.
func Shrink(s *scenario.Scenario, seed uint64, check string, x scenario.Execution) (*hunt.Shrunk, error) {
	return hunt.Shrink(s, seed, check, x)
}

// Deprecated: Use Catalog().Studies instead.
func Studies() []scenario.Study { return Catalog().Studies() }

// Deprecated: Use hunt.SummaryOfBugs instead.
func SummaryOfBugs(fates []*hunt.BugFate) *hunt.BugsSummary { return hunt.SummaryOfBugs(fates) }

// Deprecated: Use topics.Of instead.
func Topics() []topics.Topic { return topics.Of(Catalog()) }

// Deprecated: Use hunt.BugHunt, whose Catalog selects what to hunt. This type always uses the built-in catalog.
type BugHunt struct {
	Protocol string
	Tries    int
	Runs     int
	Workers  int
	Told     func(*hunt.BugFate)
}

func (h *BugHunt) known() *hunt.BugHunt {
	return &hunt.BugHunt{Catalog: Catalog(), Protocol: h.Protocol, Tries: h.Tries, Runs: h.Runs, Workers: h.Workers, Told: h.Told}
}

// Run calls hunt.BugHunt.Run.
func (h *BugHunt) Run() ([]*hunt.BugFate, error) { return h.known().Run() }

// Hunt calls hunt.BugHunt.Hunt.
func (h *BugHunt) Hunt(f *hunt.BugFate, seeds int, sets []string) error {
	return h.known().Hunt(f, seeds, sets)
}
