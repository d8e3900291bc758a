package infer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/services/model"
	"lightcone/internal/text/spell"
)

// nameAll sorts services and endpoints, and gives them valid and unique names. Names that are valid already go first,
// so that they stay as they are.
func nameAll(list []*Service) {
	changes := func(s *Service) int {
		if cleaned(s.original) == s.original {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(list, func(a, b *Service) int {
		return cmp.Or(changes(a)-changes(b), cmp.Compare(a.role, b.role), cmp.Compare(a.original, b.original))
	})
	taken := map[string]bool{}
	for _, s := range list {
		s.displaced = taken[s.original]
		s.Name = unique(s.original, taken)
		slices.SortStableFunc(s.Endpoints, func(a, b *Endpoint) int { return cmp.Or(b.Requests-a.Requests, cmp.Compare(a.Name, b.Name)) })
		used := map[string]bool{}
		for _, e := range s.Endpoints {
			e.Name = unique(e.Name, used)
		}
	}
}

// printable replaces line breaks, control characters and invisible characters by spaces.
func printable(name string) string { return strings.TrimSpace(spell.Line(name, math.MaxInt)) }

func cleaned(name string) string {
	return cmp.Or(spell.Shorten(printable(name), services.MaxName, "..."), "unnamed")
}

// unique returns a valid name that is not taken, and takes it.
func unique(original string, taken map[string]bool) string {
	name := cleaned(original)
	for i := 2; taken[name]; i++ {
		suffix := fmt.Sprint("-", i)
		name = spell.Shorten(cleaned(original), services.MaxName-len(suffix), "...") + suffix
	}
	taken[name] = true
	return name
}
