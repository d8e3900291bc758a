package reliability

var (
	CyclesNeeded       = cyclesNeeded
	PoissonBinomial    = poissonBinomial
	UnavailabilityKofN = unavailabilityKofN
)
