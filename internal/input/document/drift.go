package document

import (
	"cmp"
	"math"
	"regexp"
	"strconv"

	"lightcone/models/dist"
)

// otherDrift matches a drift in a unit other than ppm. Its first group is what precedes the number, which keeps it from
// matching the end of a longer number such as 1e2%.
var otherDrift = regexp.MustCompile(`((?:^|[(=:,]|\.\.) *)([-+]?[0-9]*\.?[0-9]+) ?(%|[muµμ]?s|min)(?:/(s|min|h|day|d))?`)

// ppmExponent gives the power of ten that converts a percentage, or a time per second, to ppm.
var ppmExponent = map[string]string{"%": "e4", "min": "e6", "s": "e6", "ms": "e3", "us": "e0", "µs": "e0", "μs": "e0"}

// secondsIn gives the lengths of the periods that a drift can refer to.
var secondsIn = map[string]float64{"s": 1, "min": 60, "h": 3600, "d": 86_400, "day": 86_400}

// respellInPPM rewrites the drifts in a text from %, ms/s or s/h to ppm, if that makes the text a valid drift.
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
	period := groups[4]
	ppm, err := strconv.ParseFloat(number+ppmExponent[unit], 64)
	if err != nil || (unit == "%") != (period == "") {
		return match
	}
	if factor := cmp.Or(secondsIn[unit], 1) / cmp.Or(secondsIn[period], 1); factor != 1 {
		const ppbPerPPM = 1000 // a clock has no finer rate
		ppm = math.Round(ppm*factor*ppbPerPPM) / ppbPerPPM
	}
	return before + strconv.FormatFloat(ppm, 'f', -1, 64) + "ppm"
}

func isDrift(text string) bool {
	_, complaint := Distribution(&Value{Shape: Text, Raw: text}, dist.PPM, "")
	return complaint == nil
}
