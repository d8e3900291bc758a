package document

import (
	"regexp"
	"strconv"

	"lightcone/models/dist"
)

// otherDrift matches a drift in a unit other than ppm. Its first group is what precedes the number, which keeps it from
// matching the end of a longer number such as 1e2%.
var otherDrift = regexp.MustCompile(`((?:^|[(=:,]|\.\.) *)([-+]?[0-9]*\.?[0-9]+) ?(%|ms/s|us/s|µs/s|μs/s)`)

// ppmExponent gives the power of ten that converts each unit of otherDrift to ppm.
var ppmExponent = map[string]string{"%": "e4", "ms/s": "e3", "us/s": "e0", "µs/s": "e0", "μs/s": "e0"}

// respellInPPM rewrites the drifts in a text from % or ms/s to ppm, if that makes the text a valid drift.
func respellInPPM(v *Value) {
	// In a valid text, a percentage is a weight.
	if v.Shape != Text || isDrift(v.Raw) {
		return
	}
	if converted := otherDrift.ReplaceAllStringFunc(v.Raw, inPPM); isDrift(converted) {
		v.respell(Text, converted)
	}
}

// inPPM converts a match of otherDrift. It moves the decimal point, since multiplying would round.
func inPPM(match string) string {
	groups := otherDrift.FindStringSubmatch(match)
	before := groups[1]
	number := groups[2]
	unit := groups[3]
	ppm, err := strconv.ParseFloat(number+ppmExponent[unit], 64)
	if err != nil {
		return match
	}
	return before + strconv.FormatFloat(ppm, 'f', -1, 64) + "ppm"
}

func isDrift(text string) bool {
	_, complaint := Distribution(&Value{Shape: Text, Raw: text}, dist.PPM, "")
	return complaint == nil
}
