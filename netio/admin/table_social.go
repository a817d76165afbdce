package admin

import "github.com/thronggrid/throng/netio/social"

func socialTable(s *Sample) []Metric {
	each := perItem("provider", s.Social, func(p *social.Stats) string { return p.Provider })
	return []Metric{
		each("throng_social_verified_total", Counter,
			"Valid credentials of a login provider, including replayed ones.",
			func(p *social.Stats) float64 { return float64(p.Verified) }),
		each("throng_social_refused_total", Counter,
			"Credentials that were forged, expired or issued to another app.",
			func(p *social.Stats) float64 { return float64(p.Refused) }),
		each("throng_social_replayed_total", Counter,
			"Valid credentials that were refused because they had already been used.",
			func(p *social.Stats) float64 { return float64(p.Replayed) }),
		each("throng_social_failed_total", Counter,
			"Credentials that could not be verified, because the provider was unavailable or "+
				"rejected the server's key.",
			func(p *social.Stats) float64 { return float64(p.Failed) }),
		each("throng_social_rejecting", Gauge,
			"1 if five different clients failed to log in with the provider in the last hour, "+
				"and none has succeeded since.",
			func(p *social.Stats) float64 { return number(p.Rejecting) }),
		each("throng_social_skipped_total", Counter,
			"Optional steps of logins that failed, such as a friend import or a key refresh.",
			func(p *social.Stats) float64 { return float64(p.Skipped) }),
	}
}
