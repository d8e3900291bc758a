package engine

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/defaults"
	"lightcone/internal/web/engine/internal/overview"
	"lightcone/protocols/declare"
)

// Reading holds the values that fill the page's controls.
type Reading struct {
	Source, About, Protocol string
	Healed                  time.Duration `json:",omitzero"` // the time from which the budget allows no faults
	Servers                 int           // the number of nodes that are not clients
	Replicas                int           // the servers without helpers such as a view service
	Serves                  bool          // the nodes respond to reads and writes
	Lies                    bool          // a node can falsify its messages
	Liars                   []liar
	Duration                time.Duration `json:",omitzero"` // 0 if the run lasts until no events remain
	OperationTimeout        time.Duration `json:",omitzero"` // about how long a client waits for one operation
	Written                 []string      // the values in clients.requests
	Bugs                    []declare.Bug
	Services                []string          // the paths of the services
	Faults                  []string          // as written in the source
	Values, Defaults        map[string]string // keyed by path, as in --set
	Conditions              overview.Conditions
}

func readingOf(s *scenario.Scenario, source string) *Reading {
	r := &Reading{Source: source, About: s.About, Protocol: s.Protocol, Bugs: s.Declaration().Bugs,
		Values: map[string]string{}, Defaults: map[string]string{}}
	r.Replicas = replicasOf(s)
	r.Conditions = overview.ConditionsOf(s)
	r.Duration = time.Duration(s.Duration)
	r.Servers, r.Serves = s.NodeCount(), s.Declaration().Serves
	r.Lies = s.Declaration().Lies
	r.Liars = liarsOf(s)
	if s.Clients != nil {
		r.OperationTimeout = operationTimeout(s.Clients)
		for _, q := range s.Clients.Script {
			r.Written = append(r.Written, q.Value)
		}
	}
	if b := s.Budget; b != nil && b.Healed != nil {
		r.Healed = time.Duration(*b.Healed)
	}
	root, _ := document.Parse(s.Name, []byte(source)) // the source as typed, which is known to parse
	r.note("", root)
	r.noteExpansions(root, s.Document())
	if faults := root.Get("faults"); faults != nil {
		for _, f := range faults.Items {
			r.Faults = append(r.Faults, f.Typable())
		}
	}
	params := reflect.ValueOf(defaults.Params(s.Declaration())).Elem()
	for i := range params.NumField() {
		unset := params.Field(i).Kind() == reflect.Pointer && params.Field(i).IsNil()
		if name, _, _ := strings.Cut(params.Type().Field(i).Tag.Get("yaml"), ","); name != "" && !unset {
			r.Defaults["params."+name] = fmt.Sprint(params.Field(i))
		}
	}
	return r
}

func replicasOf(s *scenario.Scenario) int {
	nodes := s.NodeCount()
	if sized := s.Declaration().Starter.Replicas; sized != nil && s.Declaration().Serves { // the nodes of PBFT include any number of clients
		for replicas := nodes; replicas > 0; replicas-- {
			if slices.Contains(sized(replicas), fmt.Sprint("nodes=", nodes)) {
				return replicas
			}
		}
	}
	return nodes
}

// noteExpansions adds the values that the short forms of the source stand for, so that their controls are not empty.
func (r *Reading) noteExpansions(source, expanded *document.Value) {
	for path, value := range Values(expanded) {
		section, _, _ := strings.Cut(path, ".")
		typed := source.Get(section)
		isShort := typed != nil && typed.Shape != document.Mapping && typed.Shape != document.Sequence
		isTimer := section == "params" && source.Get("timers") != nil
		if _, given := r.Values[path]; !given && (isShort || isTimer || path == "duration") {
			r.Values[path] = value
		}
	}
}

// Values returns the settings that a scenario gives, keyed by path as in --set.
func Values(root *document.Value) map[string]string {
	r := Reading{Values: map[string]string{}}
	r.note("", root)
	return r.Values
}

func operationTimeout(c *scenario.Clients) time.Duration {
	switch {
	case c.Deadline > 0:
		return time.Duration(c.Deadline)
	case c.Retry != nil && c.Retry.Attempts > 0:
		return time.Duration(c.Retry.Attempts) * time.Duration(c.Timeout+max(c.Retry.Base, c.Retry.Cap))
	}
	return time.Duration(c.Timeout)
}

func (r *Reading) note(above string, v *document.Value) {
	for i, item := range v.Items {
		r.note(document.Element(above, i), item)
	}
	for _, k := range v.Keys {
		path := strings.TrimPrefix(document.Member(above, k.Name), ".")
		r.Values[path] = k.Value.Typable()
		if k.Value.Shape == document.Text {
			r.Values[path] = k.Value.Raw
		}
		if above == "services" {
			r.Services = append(r.Services, path)
		}
		r.note(path, k.Value)
	}
}
