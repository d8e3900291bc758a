// Package lineup writes the sweep that compares protocols: their starters, under one network, load and list of faults.
package lineup

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/cmd/internal/asfile"
	"lightcone/experiments/document"
	"lightcone/experiments/grid"
	"lightcone/experiments/scenario"
	"lightcone/experiments/sweep"
	"lightcone/internal/setup/precedence"
	"lightcone/protocols/declare"
	"lightcone/sim/amount"
)

// Request says what to compare.
type Request struct {
	Protocols []string
	Replicas  int // 0 for the usual number
	// Options are those of any sweep. A parameter applies to the protocols that have it, and a factor nodes counts replicas.
	Options sweep.Options
}

// seeds is enough for a confidence interval, and takes a few seconds.
const seeds = 10

// ownKeys are the keys that each protocol has to itself. All protocols get the other keys of the first one's starter.
var ownKeys = []string{"protocol", "nodes", "timers", "params"}

// Sweep returns the sweep, which has one case for each protocol. The file that it saves has the options written in.
func Sweep(c *scenario.Catalog, r Request) (*sweep.Sweep, error) {
	text, options, err := write(c, r)
	if err != nil {
		return nil, err
	}
	name := scenario.NameOf(strings.Join(r.Protocols, "-") + ".yaml")
	w, err := open(c, name+".yaml", text, options)
	if err != nil {
		return nil, err
	}
	// The text has the duration of the first starter, and another protocol may need longer for a failover.
	if needed := defaultDuration(w.Scenario); needed > time.Duration(w.Scenario.Duration) {
		text = durationLine.ReplaceAllString(text, "duration: "+amount.Short(needed))
		if w, err = open(c, name+".yaml", text, options); err != nil {
			return nil, err
		}
	}
	// If no file has the same points, the report gives the overrides in its command, as for any sweep.
	w.Rewritten, _ = asfile.Text(w.Scenario, false)
	for _, goal := range w.Scenario.Goals { // the writer escapes < and >
		w.Rewritten = strings.ReplaceAll(w.Rewritten, document.Quoted(goal), strconv.Quote(goal))
	}
	return w, nil
}

var durationLine = regexp.MustCompile(`(?m)^duration: .*$`)

func open(c *scenario.Catalog, file, text string, options sweep.Options) (*sweep.Sweep, error) {
	s, err := c.Read(file, []byte(text), options.Set...)
	if err != nil {
		return nil, err
	}
	return sweep.From(s, nil, options)
}

// defaultDuration returns the duration that a scenario would have if its text had none, or 0.
func defaultDuration(s *scenario.Scenario) time.Duration {
	without, err := s.Anew(append([]string{"duration=null"}, s.Set()...)...)
	if err != nil {
		return 0
	}
	return time.Duration(without.Duration)
}

// write returns the text of the sweep, and the options that are not written into it.
func write(c *scenario.Catalog, r Request) (string, sweep.Options, error) {
	options := r.Options
	protocols, err := lookUp(c, r.Protocols)
	if err != nil {
		return "", options, err
	}
	var own []string
	options.Set = nil
	for _, set := range r.Options.Set {
		if slices.Contains(ownKeys, topKey(set)) {
			own = append(own, set)
		} else {
			options.Set = append(options.Set, set)
		}
	}
	options.Vary, err = factors(r, own)
	if err != nil {
		return "", options, err
	}
	keys := slices.DeleteFunc(slices.Clone(ownKeys), func(key string) bool { return key != "protocol" && isVaried(r, key) })
	if hasSites(r) {
		if r.Replicas > 0 {
			return "", options, errors.New("lightcone: got both --sites and --nodes, want one of them")
		}
		keys = slices.DeleteFunc(keys, func(key string) bool { return key == "nodes" })
	}

	var first, cases string
	var errs []error
	for _, p := range protocols {
		size := sized(p, r.Replicas)
		if isVaried(r, "nodes") || hasSites(r) {
			size = unsized(p)
		}
		text, err := starter(c, p, slices.Concat(size, applicable(c, own, p, protocols)), options.Set)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if first == "" {
			first = text
		}
		cases += fmt.Sprintf("      %s: %s\n", p.Name, caseOf(text, keys))
	}
	return fmt.Sprintf("%sseeds: %d\nvary:\n  protocol:\n    cases:\n%s", first, seeds, cases), options, document.Distinct(errs...)
}

// hasSites reports whether sites give the protocols their sizes.
func hasSites(r Request) bool {
	setsSites := func(set string) bool { return topKey(set) == "sites" || precedence.Path(set) == "vary.sites" }
	return isVaried(r, "sites") || slices.ContainsFunc(r.Options.Set, setsSites)
}

// isVaried reports whether a factor has a key, under any of its names.
func isVaried(r Request, path string) bool {
	names := append(document.OtherNames(path), path)
	return slices.ContainsFunc(r.Options.Vary, func(factor string) bool { return slices.Contains(names, precedence.Path(factor)) })
}

// factors returns the further factors of the sweep, as for --vary. own has the overrides that are written into the cases.
func factors(r Request, own []string) (vary []string, err error) {
	for _, set := range own {
		switch path := precedence.Path(set); {
		case topKey(set) == "protocol":
			return nil, fmt.Errorf("lightcone: got --set %s, want the protocols of a comparison as its arguments", set)
		case isVaried(r, path):
			return nil, fmt.Errorf("lightcone: got both --set %s and --vary %s, want one of them", set, path)
		case isVaried(r, topKey(set)): // the cases then lack that key
			return nil, fmt.Errorf("lightcone: got both --set %s and --vary %s, want the setting in each level", set, topKey(set))
		}
	}
	for _, factor := range r.Options.Vary {
		path, levels, _ := strings.Cut(factor, "=")
		switch {
		case path == "nodes" && r.Replicas > 0:
			return nil, errors.New("lightcone: got both --nodes and --vary nodes, want one of them")
		case path == "nodes":
			if factor, err = replicasFactor(levels); err != nil {
				return nil, err
			}
		}
		vary = append(vary, factor)
	}
	return vary, nil
}

// replicasFactor returns the factor nodes, with levels that count replicas.
func replicasFactor(levels string) (string, error) {
	invalid := fmt.Errorf("lightcone: --vary nodes is %q, want different numbers of replicas, as in --vary nodes=3,5", document.Shorten(levels, 80))
	if !strings.ContainsAny(levels, "[{") {
		levels = "[" + levels + "]"
	}
	root, problems := document.Parse("", []byte("nodes: "+levels))
	if len(problems) > 0 {
		return "", invalid
	}
	var vary grid.Vary
	var d document.Decoder
	vary.Fill(&d, root, "$")
	if len(d.Problems) > 0 || vary[0].Cases {
		return "", invalid
	}
	var cases []string
	for _, level := range vary[0].Levels {
		replicas, err := strconv.Atoi(level.Label)
		if err != nil || replicas < 1 {
			return "", invalid
		}
		cases = append(cases, fmt.Sprintf(`"%[1]d": {nodes: %[1]d replicas}`, replicas))
	}
	return "nodes={cases: {" + strings.Join(cases, ", ") + "}}", nil
}

// lookUp returns the named protocols, or says why they cannot be compared.
func lookUp(c *scenario.Catalog, names []string) ([]declare.Protocol, error) {
	all := c.Protocols()
	var found []declare.Protocol
	var errs []error
	for i, name := range names {
		at := slices.IndexFunc(all, func(p declare.Protocol) bool { return p.Name == name })
		if at < 0 {
			_, err := c.Starter(name) // it suggests the nearest
			if _, _, unknown := c.Open(name); unknown == nil {
				err = fmt.Errorf("lightcone: %s is a scenario, want a protocol; run %s sweep %[1]s, and compare the folders of two sweeps", name, c.Program())
			}
			errs = append(errs, err)
			continue
		}
		p := all[at]
		_, hasSection := p.Params().(scenario.System)
		switch {
		case hasSection:
			errs = append(errs, fmt.Errorf("lightcone: %s needs a scenario of your own, so run or sweep each case, and compare the folders", name))
		case slices.Contains(names[:i], name):
			errs = append(errs, fmt.Errorf("lightcone: got %s twice, want different protocols; to compare settings, use sweep %[1]s --vary KEY=A,B", name))
		case len(found) > 0 && p.Serves != found[0].Serves:
			store, other := p.Name, found[0].Name
			if !p.Serves {
				store, other = other, store
			}
			errs = append(errs, fmt.Errorf("lightcone: %s serves clients and %s does not, so they cannot have the same load; leave out one of them, as in %s sweep %[2]s", store, other, c.Program()))
		default:
			found = append(found, p)
		}
	}
	if len(names) == 1 {
		errs = append(errs, fmt.Errorf("lightcone: got only %s, want two or more protocols; to compare settings, use sweep %[1]s --vary KEY=A,B", names[0]))
	}
	return found, errors.Join(errs...)
}

// topKey returns the top-level key that an override changes.
func topKey(set string) string {
	if end := strings.IndexAny(set, ".[=+"); end >= 0 {
		return set[:end]
	}
	return set
}

// sized returns the overrides that give a protocol a number of replicas.
func sized(p declare.Protocol, replicas int) []string {
	const usual = 3 // as most starters have; with fewer, a store would seem to be cheaper
	switch {
	case replicas == 0 && p.Starter.Replicas != nil:
		return p.Starter.Replicas(usual)
	case replicas == 0:
		return nil
	case p.Starter.Replicas == nil:
		return []string{fmt.Sprint("nodes=", replicas)}
	}
	return p.Starter.Replicas(replicas)
}

// unsized returns the overrides that leave the size of a protocol to a factor. The starter's parameters would otherwise keep
// their values.
func unsized(p declare.Protocol) (sets []string) {
	for _, set := range sized(p, 0) {
		path := precedence.Path(set)
		isInStarter := slices.ContainsFunc(p.Starter.Set, func(own string) bool { return precedence.Path(own) == path })
		if path != "nodes" && isInStarter {
			sets = append(sets, path+"=null")
		}
	}
	return sets
}

// applicable leaves out the overrides of parameters that p lacks and another protocol has. One that no protocol has stays,
// so that it is reported.
func applicable(c *scenario.Catalog, sets []string, p declare.Protocol, all []declare.Protocol) []string {
	return slices.DeleteFunc(slices.Clone(sets), func(set string) bool {
		key, _, _ := strings.Cut(set, "=")
		has := func(p declare.Protocol) bool { return slices.Contains(c.KeysLike(key, p.Name), key) }
		return topKey(set) == "params" && !has(p) && slices.ContainsFunc(all, has)
	})
}

// starter returns a protocol's starter with its own overrides written in. It validates them together with the shared ones,
// so that an error points to the user's flag and not into the generated sweep.
func starter(c *scenario.Catalog, p declare.Protocol, own, shared []string) (string, error) {
	s, _, err := c.StartersFirst().Open(p.Name, slices.Concat(own, shared)...)
	if err != nil {
		return "", err
	}
	return c.Rewritten(nil, p.Name+".yaml", s.Source(), own, false)
}

// caseOf returns the overrides that give another protocol's starter some keys of this one.
func caseOf(starter string, names []string) string {
	root, _ := document.Parse("", []byte(starter)) // it has been read
	var keys []string
	for _, key := range names {
		value := "null"
		if v := root.Get(key); v != nil {
			value = v.Typable()
		}
		keys = append(keys, key+": "+value)
	}
	return "{" + strings.Join(keys, ", ") + "}"
}
