package admin

import "time"

// Certificate describes the certificate that expires first among those loaded from one file.
type Certificate struct {
	Key     string // the configuration key that names the file
	Expires time.Time
	Life    time.Duration
}

func secretsTable(s *Sample) []Metric {
	each := perItem("key", s.Certificates, func(c *Certificate) string { return c.Key })
	return []Metric{
		each("throng_certificate_expiry_timestamp_seconds", Gauge,
			"Unix time at which the first of the certificates loaded from this key's file expires.",
			func(c *Certificate) float64 { return float64(c.Expires.Unix()) }),
		each("throng_certificate_lifetime_seconds", Gauge,
			"Total validity period of the certificate that expires first.",
			func(c *Certificate) float64 { return c.Life.Seconds() }),
		gauge("throng_secrets_stale",
			"1 if a key or certificate file could not be reloaded, so its old value is in use.",
			number(s.SecretsStale)),
	}
}
