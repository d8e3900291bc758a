package trace

import (
	"slices"
	"strings"
	"unicode"

	"lightcone/sim"
)

// look is the style in which a role is drawn. It is the same in every diagram of a trace.
type look struct {
	Role   string `json:"role"`
	Letter string `json:"-"`     // unique to this role; only text diagrams use it
	Leads  bool   `json:"leads"` // a leader role, drawn wider and in a reserved color
	Shade  int    `json:"shade"` // for other roles: 0, 1, ... in the order of Options.Roles, and then of appearance
}

type looks []look

// maxLooks is the number of roles that get their own letter. Further roles are all "?".
const maxLooks = 36

// leadsByDefault reports whether a role leads in a trace that declares no leading role.
func leadsByDefault(role string) bool { return role == "leader" || role == "primary" }

// leads reports whether a role is the leading one.
func (h *Header) leads(role string) bool {
	return role == h.Leader || h.Leader == "" && leadsByDefault(role)
}

// looksOf assigns each role a letter, starting with the leader roles. It prefers the role's initial, then another letter of
// its name, then any letter. The client role gets no letter if another role starts with c.
// The declared roles get the first shades.
func looksOf(t *Trace, declared ...string) looks {
	all := looks{}
	shaded := slices.DeleteFunc(slices.Clone(declared), t.Header.leads)
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Kind != sim.BadgeSet || e.Role == "" || all.of(e.Role).Role != "":
		case t.Header.leads(e.Role):
			all = slices.Insert(all, 0, look{Role: e.Role, Leads: true})
		case len(all) < maxLooks:
			if !slices.Contains(shaded, e.Role) {
				shaded = append(shaded, e.Role)
			}
			all = append(all, look{Role: e.Role, Shade: slices.Index(shaded, e.Role)})
		}
	}
	taken := ""
	for _, initials := range []bool{true, false} {
		for i := range all {
			if all[i].Role == "client" && slices.ContainsFunc(all, func(l look) bool { return l.Role != "client" && l.Role[0] == 'c' }) {
				continue // its L would suggest a leader
			}
			for at, r := range strings.ToUpper(all[i].Role) + "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789" {
				if all[i].Letter == "" && (at == 0 || !initials) && (unicode.IsLetter(r) || unicode.IsDigit(r)) && !strings.ContainsRune(taken, r) {
					all[i].Letter, taken = string(r), taken+string(r)
				}
			}
		}
	}
	return all
}

func (all looks) of(role string) look {
	for _, l := range all {
		if l.Role == role {
			return l
		}
	}
	if role == "" {
		return look{}
	}
	return look{Letter: "?"}
}
