package simtest

import "runtime/metrics"

// ballastBytes is about how much garbage a hunt may make between collections. A hunt keeps almost nothing, so by default
// the collector would run every few runs, and take a sixth of the time. A much larger heap is slower again.
const ballastBytes = 12 << 20

// ballast returns memory that delays collections while it is kept alive, or nil if GOGC is not the default. Unlike
// debug.SetGCPercent, it changes no setting that other tests share.
func ballast() []byte {
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(percent)
	if percent[0].Value.Kind() != metrics.KindUint64 || percent[0].Value.Uint64() != 100 {
		return nil
	}
	return make([]byte, ballastBytes)
}
