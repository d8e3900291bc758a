// Package lineup writes the sweep that compares protocols: their starters, under one network, load and list of faults. A
// scenario can take the place of a protocol, and keeps the keys in which it differs from the others.
package lineup

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/cmd/internal/scenarios/aliases"
	"lightcone/cmd/internal/scenarios/asfile"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
)

// Request says what to compare.
type Request struct {
	Protocols []string // the names of protocols or of built-in scenarios, or files
	Replicas  int      // 0 for the usual number
	// Options are those of any sweep. A parameter applies to the protocols that have it, and a factor nodes counts replicas.
	Options sweep.Options
}

// seeds is enough for a confidence interval, and takes a few seconds.
const seeds = 10

// ownKeys are the keys that each protocol has to itself. All protocols get the other keys of the first one's starter.
var ownKeys = []string{"protocol", "nodes", "timers", "params"}

// Sweep returns the sweep, which has one case for each protocol. The file that it saves has the options written in.
// It also returns the goals of the files that only stress judges.
func Sweep(c *scenario.Catalog, r Request) (w *sweep.Sweep, forStress []string, err error) {
	entries, err := lookUp(c, r.Protocols)
	if err != nil {
		return nil, nil, err
	}
	if err := refuseOwnSearches(entries, r); err != nil {
		return nil, nil, err
	}
	goals, forStress := goalsOf(entries, r)
	text, options, err := write(c, r, entries, goals)
	if err != nil {
		return nil, nil, err
	}
	name := scenario.NameOfFile(strings.Join(prose.Strings(entries, entry.name), "-") + ".yaml")
	w, err = open(c, name+".yaml", text, options)
	if err != nil {
		return nil, nil, err
	}
	// The text has the duration of the first starter, and another protocol may need longer for a failover.
	if needed := defaultDuration(w.Scenario); needed > time.Duration(w.Scenario.Duration) {
		text = durationLine.ReplaceAllString(text, "duration: "+amount.Short(needed))
		if w, err = open(c, name+".yaml", text, options); err != nil {
			return nil, nil, err
		}
	}
	// If no file has the same points, the report gives the overrides in its command, as for any sweep.
	w.Rewritten, _ = asfile.Text(w.Scenario, false)
	for _, goal := range w.Scenario.Goals { // the writer escapes < and >
		w.Rewritten = strings.ReplaceAll(w.Rewritten, document.Quoted(goal), strconv.Quote(goal))
	}
	w.DefaultDuration = true
	return w, forStress, nil
}

// refuseOwnSearches reports a file that searches a range. A comparison leaves out a file's factors, so it would judge the
// file's goals at one value, which the file never asked about.
func refuseOwnSearches(entries []entry, r Request) error {
	for _, e := range entries {
		if !e.isScenario() || e.scenario.Vary.Searched() < 0 {
			continue
		}
		key := e.scenario.Vary[e.scenario.Vary.Searched()].Name
		isSet := slices.ContainsFunc(r.Options.Set, func(set string) bool { return precedence.Path(set) == key })
		if !isSet && !isVaried(r, key) {
			return fmt.Errorf("lightcone: %s searches a range of %s, want --vary %[2]s=FROM..TO to search it for each protocol, or --set %[2]s=VALUE", e.arg, key)
		}
	}
	return nil
}

// goalsOf returns the goals of all entries, which a comparison judges for each of them. The flag --goal replaces them.
func goalsOf(entries []entry, r Request) (goals, forStress []string) {
	if r.hasGoals() {
		return nil, nil
	}
	for _, e := range entries {
		if !e.isScenario() {
			continue
		}
		for _, text := range e.scenario.Goals {
			g, _ := metrics.ParseGoal(text) // reading the scenario has checked it
			switch {
			case slices.Contains(goals, text) || slices.Contains(forStress, text):
			case g.Relation == "=":
				forStress = append(forStress, text)
			default:
				goals = append(goals, text)
			}
		}
	}
	return goals, forStress
}

func (r Request) hasGoals() bool {
	return len(r.Options.Goals) > 0 || slices.ContainsFunc(r.Options.Set, func(set string) bool { return topKey(set) == "goals" })
}

var durationLine = regexp.MustCompile(`(?m)^duration: .*$`)

func open(c *scenario.Catalog, file, text string, options sweep.Options) (*sweep.Sweep, error) {
	s, err := options.Read(func(sets ...string) (*scenario.Scenario, error) { return c.Read(file, []byte(text), sets...) })
	if err != nil {
		return nil, err
	}
	return sweep.From(s, nil, options)
}

// defaultDuration returns the longest duration that a column would have if the text had none, or 0.
func defaultDuration(s *scenario.Scenario) (longest time.Duration) {
	without, err := s.Anew(append([]string{"duration=null"}, s.Set()...)...)
	if err != nil {
		return 0
	}
	// The columns are the first factor. The first point of each has room for the slowest levels of the others.
	columns := len(without.Vary[0].Levels)
	for column := range columns {
		if at, err := without.At(without.Vary.Point(column * (without.Vary.Size() / columns))); err == nil {
			longest = max(longest, time.Duration(at.Duration))
		}
	}
	return longest
}

// write returns the text of the sweep, and the options that are not written into it.
func write(c *scenario.Catalog, r Request, entries []entry, goals []string) (string, sweep.Options, error) {
	options := r.Options
	keys := ownKeysOf(c, entries)
	var own []string
	options.Set = nil
	for _, set := range r.Options.Set {
		if slices.Contains(keys, topKey(set)) || slices.ContainsFunc(entries, func(e entry) bool { return e.translates(set) }) {
			own = append(own, set)
		} else {
			options.Set = append(options.Set, set)
		}
	}
	var err error
	options.Vary, err = factors(r, own)
	if err != nil {
		return "", options, err
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return key != "protocol" && isVaried(r, key) })
	if hasSites(r) {
		if r.Replicas > 0 {
			return "", options, errors.New("lightcone: got both --sites and --nodes, want one of them")
		}
		keys = slices.DeleteFunc(keys, func(key string) bool { return key == "nodes" })
	}

	var first, cases string
	var longest time.Duration
	var errs []error
	for _, e := range entries {
		text, duration, err := e.text(c, slices.Concat(e.size(r), applicable(c, own, e, entries)), options)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if first == "" {
			first = text
		}
		longest = max(longest, duration)
		inCase := keys
		// Another column's duration could cut short a run that ends by itself, or decide a goal.
		keepsDuration := duration == 0 || (goals != nil || r.hasGoals()) && e.hasOwnDuration() && !setsDuration(r)
		if keepsDuration && !isVaried(r, "duration") {
			inCase = append(slices.Clip(keys), "duration")
		}
		cases += fmt.Sprintf("      %s: %s\n", e.name(), caseOf(text, inCase))
	}
	if len(errs) == 0 && slices.ContainsFunc(entries, entry.isScenario) {
		first, err = sharedPart(first, longest)
		errs = append(errs, err)
	}
	if goals != nil {
		first += "goals: [" + strings.Join(prose.Strings(goals, strconv.Quote), ", ") + "]\n"
	}
	return fmt.Sprintf("%sseeds: %d\nvary:\n  protocol:\n    cases:\n%s", first, seeds, cases), options, document.Distinct(errs...)
}

func setsDuration(r Request) bool {
	return slices.ContainsFunc(r.Options.Set, func(set string) bool { return topKey(set) == "duration" })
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
	var vary sweepspec.Vary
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
	case replicas == 0 && p.Starter.Replicas != nil && p.Serves: // three replicas of PBFT would tolerate no fault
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

// applicable leaves out the overrides of parameters that e lacks and another entry has. One that no entry has stays, so that
// it is reported.
func applicable(c *scenario.Catalog, sets []string, e entry, all []entry) []string {
	return slices.DeleteFunc(slices.Clone(sets), func(set string) bool {
		if slices.ContainsFunc(all, func(other entry) bool { return other.translates(set) }) {
			return !e.translates(set)
		}
		key, _, _ := strings.Cut(set, "=")
		has := func(e entry) bool {
			isAlias := e.isScenario() && aliases.HasSetting(e.scenario.Written(), strings.TrimPrefix(key, "params."))
			return isAlias || slices.Contains(c.KeysLike(key, e.protocol.Name), key)
		}
		return topKey(set) == "params" && !has(e) && slices.ContainsFunc(all, has)
	})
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
