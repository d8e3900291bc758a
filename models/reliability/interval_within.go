package reliability

// ByBatches returns Student's interval for a mean whose standard error was estimated from batches of dependent
// observations. There is no interval with fewer than two batches. A positive mean uses the log scale, because waiting
// times are skewed and a linear interval would end too low.
func ByBatches(mean, standardError float64, batches int, level float64) Estimate {
	checkLevel("ByBatches", level)
	const method = "batch means"
	if batches < 2 {
		return none(mean, level, batches, method)
	}
	half := float64(studentQuantile(level, batches-1) * standardError)
	if mean > 0 {
		return aboutLog(mean, half/mean, level, batches, method)
	}
	return about(mean, half, level, batches, method)
}

// ShareByBatches is like [ByBatches] for a fraction. It uses the log-odds scale, so the interval stays between 0 and 1.
// A fraction of 0 or 1 has no interval, because identical batches say nothing about the error.
func ShareByBatches(share, standardError float64, batches int, level float64) Estimate {
	e := ByBatches(share, standardError, batches, level)
	if batches < 2 {
		return e
	}
	if !(0 < share && share < 1) {
		return none(share, level, batches, e.Method)
	}
	half := float64(studentQuantile(level, batches-1)*standardError) / float64(share*(1-share))
	return aboutLogit(share/(1-share), half, level, batches, e.Method)
}

// Widening returns the factor by which an interval widens when its level changes. It uses Student's t for the given
// number of batches, or the normal distribution for fewer than two.
func Widening(from, to float64, batches int) float64 {
	if batches < 2 {
		return normalQuantile(to) / normalQuantile(from)
	}
	return studentQuantile(to, batches-1) / studentQuantile(from, batches-1)
}
