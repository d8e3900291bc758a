package studies

// Majority reports whether more than half of the nodes are up.
func Majority(up []bool) bool {
	n := 0
	for _, u := range up {
		if u {
			n++
		}
	}
	return 2*n > len(up)
}
