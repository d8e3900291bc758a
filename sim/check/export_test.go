package check

var (
	EffectsOnce = effectsOnce
	Initially   = withInitial
	WriteCSV    = writeCSV
	WriteEDN    = writeJepsen
)
