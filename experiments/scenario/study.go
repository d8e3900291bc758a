package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/input/document"
	"lightcone/internal/studies/accepted"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Study is a built-in scenario, usually with its own analysis: further metrics, closed-form results and plots. It has
// the same name as its scenario, so `lightcone run NAME` runs both.
type Study interface {
	Name() string     // the name used on the command line
	About() string    // the question that it answers, in one sentence
	Scenario() []byte // its scenario, in YAML
	// Analyse prepares the analysis of one run. The user may have changed the scenario with --set. It is called once
	// per run, before the world is built. The error lists the settings that the analysis does not support.
	Analyse(p *Plan) (*Analysis, error)
}

// answeringStudy is a study that answers its question from the final metrics of a run. Analysis.Finish comes too early
// for that, since the clients' metrics change when pending operations are followed past the end.
type answeringStudy interface {
	Findings(o *Outcome) []string
}

// analysisOf returns the analysis of an execution's study, or nil. With an override that the study does not accept, only a sweep
// still gets its metrics, since the plots name them.
func (p *Plan) analysisOf(x Execution) (*Analysis, error) {
	if x.Study == nil {
		return nil, nil
	}
	isAccepted := p.Scenario.keyOutside(x.Study) == ""
	if !isAccepted && x.Sweep == nil {
		return nil, nil
	}
	analysis, err := x.Study.Analyse(p)
	switch {
	case err == nil && isAccepted:
		return analysis, nil
	case err == nil:
		return analysis.withOnlyMetrics(), nil
	case cmp.Or(x.Sweep, p.Scenario).Study != "":
		err = fmt.Errorf("%w\nto run without the study's own metrics and checks, remove the key study or add --set study=null", err)
	}
	return nil, fmt.Errorf("experiments: study %s: %w", x.Study.Name(), err)
}

// keyOutside returns the key of an override that a study does not accept, or "".
func (s *Scenario) keyOutside(study Study) string { return accepted.FirstOutside(study.Name(), s.set) }

func (a Analysis) withOnlyMetrics() *Analysis {
	finish := a.Finish
	if finish == nil {
		return &a
	}
	a.Finish = func(v sim.View, o *Outcome) (*Report, error) {
		r, err := finish(v, o)
		if err != nil || r == nil {
			return r, err
		}
		for i := range r.Measures {
			r.Measures[i].Expected = math.NaN()
		}
		return &Report{Measures: r.Measures, Labels: r.Labels}, nil
	}
	return &a
}

func (o *Outcome) addAnswer(s Study) {
	if s != nil && o.Plan.Scenario.keyOutside(s) != "" {
		o.Account.Findings = append(o.Account.Findings, accepted.LeftOut(s.Name(), o.Plan.Scenario.keyOutside(s)))
	} else if study, ok := s.(answeringStudy); ok {
		o.Account.Findings = append(o.Account.Findings, study.Findings(o)...)
	}
	if o.firstRound != "" {
		o.Account.Findings = append(o.Account.Findings, o.firstRound)
	}
}

// Analysis observes one run and reports on it.
type Analysis struct {
	// Observers receive the run's events, in addition to the built-in observers. The list may be empty.
	Observers []sim.Observer
	// Finish is called after the run, with the result, the trace (if recorded) and the protocol's verdicts and metrics
	// in o. It may run further worlds. Like a run, it must be deterministic. A nil Finish adds nothing.
	Finish func(v sim.View, o *Outcome) (*Report, error)
	// TriesModes indicates that Finish also runs the protocol in other modes. A parameter that the scenario's own mode
	// ignores then gets no note.
	TriesModes bool
}

// Report holds the results of an Analysis.
type Report struct {
	Measures []result.Measure // a metric replaces the protocol's metric of the same name
	Verdicts []result.Verdict // checks in addition to the protocol's properties
	Files    []result.File    // plots and tables for the output directory
	Picture  trace.Options
	Labels   map[string]string // by metric: a longer name for tables, such as one with the settings
}

// Refuse returns an error for each of the given paths that the scenario sets. A study uses it for settings that its
// model does not cover.
func Refuse(s *Scenario, why string, paths ...string) (errs []error) {
	for _, path := range paths {
		if s.document.Given(path) != nil {
			errs = append(errs, fmt.Errorf("%s is set, want none: %s", path, why))
		}
	}
	return errs
}

// study returns the study that the scenario names. Otherwise it returns builtIn, the study that the scenario came from,
// unless an override removed the key. Reading a scenario does not check the key, since the web page has no studies.
func (s *Scenario) study(builtIn Study) (Study, error) {
	if s.Study == "" {
		if slices.ContainsFunc(s.set, setsStudy) {
			return nil, nil
		}
		return builtIn, nil
	}
	study, ok := s.catalog.Study(s.Study)
	if !ok {
		v := s.document.Get("study")
		return nil, document.Problems{v.Problem("$.study", v.String(), s.catalog.OneStudy(s.Study))}.Sorted()
	}
	return study, nil
}

func setsStudy(override string) bool { return strings.HasPrefix(override, "study=") }
