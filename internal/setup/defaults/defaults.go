// Package defaults gives the parameters of a protocol the values that a scenario starts from.
package defaults

import (
	"lightcone/internal/setup/periodic"
	"lightcone/protocols/declare"
)

// Params returns the parameters that a protocol has in a scenario. Unlike in a Go test, its periodic timers start at random.
func Params(p declare.Protocol) any {
	params := p.Params()
	if phase := periodic.Of(params); phase != nil {
		*phase = periodic.Random
	}
	return params
}
