package vector

import (
	"fmt"
	"strings"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Brief returns the first eight components, for the state view.
func (v Vector) Brief() string {
	const most = 8
	if len(v) > most {
		return strings.TrimSuffix(fmt.Sprint([]uint64(v[:most])), "]") + " …]"
	}
	return fmt.Sprint([]uint64(v))
}

// Describe implements traffic.Describer.
func (*stamper) Describe(v Vector) []sim.Field { return brief.Fields("vector", v.Brief()) }
