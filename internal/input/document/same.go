package document

import (
	"reflect"
)

// SameSettings reports whether two scenario sources differ at most in their wording: comments, layout, former key names, the
// description and the plots. A repro from an earlier release then still belongs to its built-in study.
func SameSettings(a, b []byte) bool {
	first, second := settingsOf(a), settingsOf(b)
	return first != nil && reflect.DeepEqual(first, second)
}

// settingsOf returns the keys of a scenario that can affect a run or its checks, or nil if the source is invalid.
func settingsOf(source []byte) map[string]any {
	root, problems := Parse("scenario.yaml", source)
	if len(problems) > 0 || len(root.RenameFormerKeys()) > 0 {
		return nil
	}
	settings, _ := root.Plain().(map[string]any)
	delete(settings, "about")
	delete(settings, "plot")
	delete(settings, "study") // the built-in scenarios of earlier releases did not name their study
	return settings
}
