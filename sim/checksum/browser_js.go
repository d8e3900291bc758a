package checksum

// SHA256 returns the SHA-256 checksum of data.
func SHA256(data []byte) [32]byte { return portable(data) }
