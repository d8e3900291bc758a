// Package defaults gives the parameters of a protocol the values that a scenario starts from.
package defaults

import (
	"reflect"
	"strings"

	"lightcone/internal/release"
	"lightcone/internal/setup/periodic"
	"lightcone/protocols/declare"
)

// Params returns the parameters that a protocol has in a scenario with the defaults of a version.
func Params(p declare.Protocol, version string) any {
	params := p.Params()
	if phase := periodic.Of(params); phase != nil && release.RandomPhases.AppliesTo(version) {
		*phase = periodic.Random
	}
	// Importing primary-backup would link it into every engine of the web page. A user's field of the same name must stay as it is.
	fields := reflect.ValueOf(params).Elem()
	isPrimaryBackup := strings.HasSuffix(fields.Type().PkgPath(), "/protocols/primarybackup")
	steady := fields.FieldByName("SteadyStreaming")
	if isPrimaryBackup && steady.IsValid() && release.SteadyStreaming.AppliesTo(version) {
		steady.SetBool(true)
	}
	return params
}
