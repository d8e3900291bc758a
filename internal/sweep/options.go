package sweep

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/text/prose"
)

// overrides converts the options to overrides of the scenario, in the order in which they apply: the full section,
// --set, --vary, --seeds, --metric and --goal. The override for --metric uses the former name "measure", because its text is
// part of the hash that identifies a sweep (Sweep.Key).
func (o Options) overrides(s *scenario.Scenario) ([]string, error) {
	var sets []string
	var errs []error
	if o.Full {
		if len(s.Full) == 0 {
			errs = append(errs, fmt.Errorf("experiments: the scenario %s has no full section, want one for --full", s.Name))
		}
		for _, f := range s.Full {
			sets = append(sets, f.String())
		}
	}
	sets = precedence.Sets(append(sets, o.Set...))
	for _, text := range o.Vary {
		set, err := varying(s.Vary, text, o.hasGoals(s))
		sets, errs = append(sets, set), append(errs, err)
	}
	if o.Seeds != "" {
		sets = append(sets, "seeds="+o.Seeds)
	}
	if len(o.Measure) > 0 {
		list := &document.Value{Shape: document.Sequence}
		for _, name := range o.Measure {
			list.Items = append(list.Items, &document.Value{Shape: document.Text, Raw: name})
		}
		sets = append(sets, "measure="+list.Flow())
	}
	if len(o.Goals) > 0 { // Value.Flow would escape < and >, and people read this in commands
		sets = append(sets, "goals=["+strings.Join(prose.Strings(o.Goals, strconv.Quote), ", ")+"]")
	}
	for _, text := range o.Goals {
		if _, err := metrics.ParseGoal(text); err != nil {
			errs = append(errs, fmt.Errorf("experiments: %w", err))
		}
	}
	return sets, errors.Join(errs...)
}

func (o Options) hasGoals(s *scenario.Scenario) bool { return len(o.Goals)+len(s.Goals) > 0 }

// rangeAdvice returns what to add to an error, if a range was taken for one value because there is no goal. Otherwise it returns nil.
func (o Options) rangeAdvice(s *scenario.Scenario) error {
	if text := o.LoneRange(); text != "" && !o.hasGoals(s) {
		return fmt.Errorf("experiments: to search the range in --vary %s, add a goal, such as --goal 'latency_p95<100ms'", text)
	}
	return nil
}

// LoneRange returns the first factor of the form KEY=A..B, which a goal turns into a search, or "".
func (o Options) LoneRange() string {
	for _, text := range o.Vary {
		_, levels, _ := document.CutPath(text, '=')
		if _, _, isRange := limit.Cut(levels); isRange {
			return text
		}
	}
	return ""
}

// varying converts key=a,b,c to an override of the vary section. Commas inside brackets or quotes do not separate
// levels. With goals, a lone range a..b is searched; otherwise it is one level, a distribution.
func varying(existing sweepspec.Vary, text string, hasGoals bool) (string, error) {
	name, levels, ok := document.CutPath(text, '=')
	levels = strings.TrimSpace(levels)
	if !ok || name == "" || levels == "" {
		return "", fmt.Errorf("experiments: --vary is %q, want key=a,b,c, such as network.loss=0,0.1", document.Shorten(text, 80))
	}
	set := "vary." + name + "="
	if levels[0] == '{' || levels[0] == '[' && levels[len(levels)-1] == ']' && len(splitLevels(levels)) == 1 {
		return set + levels, nil
	}
	if from, to, isRange := limit.Cut(levels); isRange && hasGoals {
		ends := &document.Value{Shape: document.Mapping}
		ends.Keys = []*document.Key{{Name: "from", Value: level.Value(from)}, {Name: "to", Value: level.Value(to)}}
		return set + ends.Flow(), nil
	}
	list := &document.Value{Shape: document.Sequence}
	for _, level := range splitLevels(levels) {
		v, problems := document.Parse(document.SetFile, []byte(level))
		if strings.TrimSpace(level) == "" || v == nil || len(problems) > 0 {
			return "", fmt.Errorf("experiments: --vary is %q, in which %q is not a value, want key=a,b,c, such as network.loss=0,0.1", document.Shorten(text, 80), document.Shorten(level, 40))
		}
		list.Items = append(list.Items, v)
	}
	i := slices.IndexFunc(existing, func(f sweepspec.Variable) bool { return f.Name == name && f.Cases })
	if i < 0 {
		return set + list.Flow(), nil
	}
	cases, err := someCases(existing[i], list.Items)
	return set + cases, err
}

// splitLevels splits at commas that are not within brackets or quotes.
func splitLevels(text string) (levels []string) {
	depth, from := 0, 0
	var quote rune
	for i, r := range text {
		switch {
		case quote != 0:
			if r == quote {
				quote = 0
			}
		case r == '"' || r == '\'':
			quote = r
		case strings.ContainsRune("([{", r):
			depth++
		case strings.ContainsRune(")]}", r):
			depth--
		case r == ',' && depth == 0:
			levels = append(levels, text[from:i])
			from = i + 1
		}
	}
	return append(levels, text[from:])
}

// someCases returns the YAML for the sweep variable f, restricted to the named cases.
func someCases(f sweepspec.Variable, names []*document.Value) (string, error) {
	var known, cases []string
	for _, s := range f.Levels {
		known = append(known, s.Label)
	}
	for _, n := range names {
		i := slices.Index(known, n.Raw)
		if i < 0 {
			return "", fmt.Errorf("experiments: --vary %s is %q, want %s", f.Name, document.Shorten(n.Raw, 60), document.OneOf(n.Raw, known))
		}
		var set []string
		for _, o := range f.Levels[i].Overrides {
			set = append(set, document.Quoted(o.Path)+": "+o.Value.Flow())
		}
		cases = append(cases, document.Quoted(n.Raw)+": {"+strings.Join(set, ", ")+"}")
	}
	return "{cases: {" + strings.Join(cases, ", ") + "}}", nil
}

// named rewrites errors about generated overrides so that they cite the command-line option, such as --seeds, that the
// user typed.
func (o Options) named(err error) error {
	var ps document.Problems
	if !errors.As(err, &ps) {
		return err
	}
	options := map[string]string{"seeds=": "--seeds " + o.Seeds, "measure=": "--metric " + strings.Join(o.Measure, ",")}
	options["goals="] = "--goal"
	for _, v := range o.Vary {
		name, _, _ := document.CutPath(v, '=')
		options["vary."+name+"="] = "--vary " + v
	}
	renamed := slices.Clone(ps)
	for i, p := range renamed {
		for prefix, option := range options {
			if p.File == document.SetFile && strings.HasPrefix(p.Text, prefix) && !slices.Contains(o.Set, p.Text) {
				renamed[i].File, renamed[i].Line = option, 0
			}
		}
	}
	slices.SortStableFunc(renamed, func(a, b document.Problem) int { return strings.Compare(a.File, b.File) })
	return renamed
}
