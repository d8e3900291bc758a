package sweep

import (
	"regexp"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/text/prose"
)

// setupLines says what all points of the sweep simulate, in a line or two.
func (s *Sweep) setupLines() []string {
	s = s.root() // the ends of a range share what all its values share
	setups := s.setups()
	if setups == nil {
		return nil
	}
	var shared []scenario.Fact
	for i, fact := range setups[0] {
		switch {
		case isShared(setups, i):
			shared = append(shared, fact)
		case fact.Topic == "network" && !s.isComparison(): // a comparison has a row for it
			fact.Text = sharedClauses(setups, i)
			shared = append(shared, fact)
		case fact.Topic == "retries" && !s.isComparison():
			fact.Text = sharedRetries(setups, i)
			shared = append(shared, fact)
		case fact.Topic == "caveat", fact.Topic == "target" && !s.isComparison():
			shared = append(shared, s.eachVersion(setups, i)...)
		}
	}
	return scenario.SetupLines(shared)
}

// eachVersion returns the different versions of a fact that must be printed even if only some points have it. In a
// comparison, each starts with the name of its case.
func (s *Sweep) eachVersion(setups [][]scenario.Fact, index int) (versions []scenario.Fact) {
	for point, setup := range setups {
		fact := setup[index]
		if fact.Text != "" && s.isComparison() {
			fact.Text = s.Scenario.Vary[0].Levels[point].Label + ": " + fact.Text
		}
		if !slices.Contains(versions, fact) {
			versions = append(versions, fact)
		}
	}
	return versions
}

// setups returns the facts of the first point, and of those that differ from it in one factor. It returns nil if a point has
// none, or if there are too many points to be sure of what they share.
func (s *Sweep) setups() (setups [][]scenario.Fact) {
	points := s.levelPoints()
	if len(points) > maxAsked || s.Scenario.System() != nil {
		return nil
	}
	for _, point := range points {
		at, err := s.cache.get(s, point)
		if err != nil {
			return nil
		}
		facts := at.Setup()
		if facts == nil {
			return nil
		}
		setups = append(setups, facts)
	}
	return setups
}

// isShared reports whether all setups agree on the fact with the given index.
func isShared(setups [][]scenario.Fact, fact int) bool {
	return !slices.ContainsFunc(setups, func(setup []scenario.Fact) bool { return setup[fact] != setups[0][fact] })
}

// clause matches a part of a fact up to a comma, except one in parentheses or before a relative clause.
var clause = regexp.MustCompile(`[^, ](\([^()]*(\([^()]*\)[^()]*)*\)|, which|[^,])*`)

// sharedClauses returns the parts of a fact on which all setups agree, such as the delays if the loss varies.
func sharedClauses(setups [][]scenario.Fact, fact int) string {
	shared := clause.FindAllString(setups[0][fact].Text, -1)
	for _, setup := range setups[1:] {
		own := clause.FindAllString(setup[fact].Text, -1)
		shared = slices.DeleteFunc(shared, func(text string) bool { return !slices.Contains(own, text) })
	}
	return strings.Join(shared, ", ")
}

// sharedRetries describes retries that differ only in their deadline, which follows a long timeout. Otherwise it returns "".
func sharedRetries(setups [][]scenario.Fact, fact int) string {
	const beforeDeadline = " until a "
	retries, _, _ := strings.Cut(setups[0][fact].Text, beforeDeadline)
	for _, setup := range setups {
		if !strings.HasPrefix(setup[fact].Text, retries+beforeDeadline) {
			return ""
		}
	}
	return retries + beforeDeadline + "deadline that varies"
}

// Derived returns what the short forms have chosen at the first points of the sweep, without repetitions.
func (s *Sweep) Derived() []string { return s.ofFirstPoints((*scenario.Scenario).Derived) }

// columnsWith names the columns of a comparison that have a choice, as in " for slow". It returns "" if that is not needed.
func (s *Sweep) columnsWith(choice string) string {
	var with []string
	columns := s.Factors[0].Levels
	for point := range min(s.size(), maxAsked) {
		label := columns[s.Point(point).Levels[0]].Label
		if at, err := s.cache.get(s, point); err == nil && slices.Contains(at.Choices(), choice) && !slices.Contains(with, label) {
			with = append(with, label)
		}
	}
	namesItsColumn := len(with) == 1 && strings.HasPrefix(choice, with[0]+" ")
	if len(with) == len(columns) || namesItsColumn || s.size() > maxAsked {
		return ""
	}
	return " for " + prose.And(with)
}

// ofFirstPoints returns some texts of the first points, without repetitions.
func (s *Sweep) ofFirstPoints(textsOf func(*scenario.Scenario) []string) (texts []string) {
	for point := range min(s.size(), maxAsked) {
		at, err := s.cache.get(s, point)
		if err != nil { // the run of that point reports it
			continue
		}
		for _, text := range textsOf(at) {
			if !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
		}
	}
	return texts
}
