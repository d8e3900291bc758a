package simtest

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/prose"
)

// choosing returns the value of Config.ChooseSetting for a style. It records each choice in the attempt.
func (a *attempt) choosing(style *styled, own adversary.Chooser) adversary.Chooser {
	choose := adversary.RandomSettings(style.seed)
	if style.settings != nil {
		choose = adversary.ListedSettings(style.settings)
	}
	choose = adversary.Overridden(choose, own)
	return func(name string, values []string) int {
		i := choose(name, values)
		if i >= 0 && i < len(values) { // the world reports any other index
			a.settings = append(a.settings, adversary.Setting{Name: name, Value: values[i], Index: i})
		}
		return i
	}
}

// unusual returns the settings that do not have their first value. The result is not nil.
func unusual(all []adversary.Setting) []adversary.Setting {
	list := []adversary.Setting{}
	for _, s := range all {
		if s.Index > 0 {
			list = append(list, s)
		}
	}
	return list
}

// settingsLine returns the line of a report that names the settings which minimizing has left, with its leading newline.
func settingsLine(a *attempt) string {
	texts := prose.Strings(unusual(a.settings), func(s adversary.Setting) string { return s.Name + "=" + s.Value })
	if len(texts) == 0 {
		return ""
	}
	return "\nwith the settings: " + strings.Join(texts, ", ")
}

// noteLostSettings says which settings of a saved case its run no longer has. Such a case may have stopped guarding its bug.
func (s *swarm) noteLostSettings(file string, saved *savedHunt, a *attempt) {
	for _, wanted := range saved.Settings {
		if !slices.ContainsFunc(a.settings, func(got adversary.Setting) bool { return got.Name == wanted.Name && got.Value == wanted.Value }) {
			harness.Notify(s.t, fmt.Sprintf("%s was saved with %s=%s, which its run no longer has", file, wanted.Name, wanted.Value))
		}
	}
}
