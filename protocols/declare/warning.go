package declare

// Warning says that a parameter does not do what a user would expect, given the other parameters. A run shows it as a
// note if the scenario sets the parameter.
type Warning struct {
	Param string // the key under params, or a dotted path such as load.each
	Text  string // the rest of a sentence that starts with the key, such as "has no effect without a lease"
}

// IgnoredIf returns a warning for each of the parameters if ignored is true. The argument when completes the words "has
// no effect", as in "without a lease".
func IgnoredIf(ignored bool, when string, params ...string) (list []Warning) {
	if !ignored {
		return nil
	}
	for _, param := range params {
		list = append(list, Warning{Param: param, Text: "has no effect " + when})
	}
	return list
}

// A run gets a note if a metric with one of these names is positive. See Instance.MeasuresDamage.
const (
	WritesLost   = "writes lost"   // the number of acknowledged writes that were lost
	TwoPrimaries = "two primaries" // the time for which several nodes acted as primary, in seconds
	StaleReads   = "stale reads"   // the share of the reads that missed an acknowledged write
)
