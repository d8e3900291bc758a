package document

// Reach returns the value that an override with these steps would replace, or nil if there is none.
func (v *Value) Reach(steps []Step) *Value {
	steps, bad := Settled(v, steps)
	root, path := v, "$"
	for _, s := range steps {
		switch {
		case v == nil || bad != nil:
			return nil
		case s.Name != "":
			v = v.Get(root.spelledIn(v, path, s.Name))
		case s.index >= 0 && s.index < len(v.Items):
			v = v.Items[s.index]
		default:
			return nil
		}
		path = s.extend(path)
	}
	return v
}
