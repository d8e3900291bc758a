// Package explore model-checks a small scenario with package lightcone/sim/explore. The scenario's distributions become
// ranges of values, its random faults become a fault budget, and the client history is checked after every response.
//
//	w, err := explore.New(s, explore.SettingsOf(s))
//	if err != nil {
//		return err
//	}
//	found, err := w.Explore(explore.Bounds{}, nil)
//
// docs/howto/model-check.md describes the command, and what an exploration holds fixed.
package explore
