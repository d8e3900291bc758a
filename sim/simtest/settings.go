package simtest

import (
	"strings"

	"lightcone/internal/adversary"
	"lightcone/internal/prose"
)

// choosing returns the value of Config.Choose for a style. It records each choice in the attempt.
func (a *attempt) choosing(style *styled) adversary.Chooser {
	choose := adversary.RandomSettings(style.seed)
	if style.settings != nil {
		choose = adversary.ListedSettings(style.settings)
	}
	return func(name string, values []string) int {
		i := choose(name, values)
		a.settings = append(a.settings, adversary.Setting{Name: name, Value: values[i], Index: i})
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
