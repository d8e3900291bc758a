package replstore

// SetHook makes replicas call a function at named points.
func (c *Config) SetHook(hook func(point string)) { c.hook = hook }
