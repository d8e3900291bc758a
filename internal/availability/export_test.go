package availability

// Agrees reports whether every simulated value agrees with its exact value.
func (r *Report) Agrees() bool {
	for _, m := range r.Measures {
		if !r.Estimated && (m.Agrees == nil || !*m.Agrees) {
			return false
		}
	}
	return true
}
