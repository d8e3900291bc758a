package page

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
)

// Reading holds the values that fill the page's controls.
type Reading struct {
	Source, About, Protocol string
	Healed                  time.Duration `json:",omitzero"` // the time from which the budget allows no faults
	Servers                 int           // the number of nodes that are not clients
	Serves                  bool          // the nodes respond to reads and writes
	Written                 []string      // the values in clients.requests
	Bugs                    []declare.Bug
	Services                []string          // the paths of the services
	Faults                  []string          // as written in the source
	Values, Defaults        map[string]string // keyed by path, as in --set
}

func readingOf(s *scenario.Scenario, source string) *Reading {
	r := &Reading{Source: source, About: s.About, Protocol: s.Protocol, Bugs: s.Declaration().Bugs,
		Values: map[string]string{}, Defaults: map[string]string{}}
	r.Servers, r.Serves = s.NodeCount(), s.Declaration().Serves
	if s.Clients != nil {
		for _, q := range s.Clients.Script {
			r.Written = append(r.Written, q.Value)
		}
	}
	if b := s.Budget; b != nil && b.Healed != nil {
		r.Healed = time.Duration(*b.Healed)
	}
	root, _ := document.Parse(s.Name, []byte(source)) // the source as typed, which is known to parse
	r.note("", root)
	if faults := root.Get("faults"); faults != nil {
		for _, f := range faults.Items {
			r.Faults = append(r.Faults, f.Typable())
		}
	}
	params := reflect.ValueOf(s.Declaration().Params()).Elem()
	for i := range params.NumField() {
		if name, _, _ := strings.Cut(params.Type().Field(i).Tag.Get("yaml"), ","); name != "" {
			r.Defaults["params."+name] = fmt.Sprint(params.Field(i))
		}
	}
	return r
}

func (r *Reading) note(above string, v *document.Value) {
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
