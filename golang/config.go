package golang

import (
	"slices"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/session"
)

// settings implements runtime.Config and its sections. As for scripts, the keys that sign tokens
// and the settings of external services are empty.
type settings struct {
	nk.Config
	none
}

func (i *initializer) GetConfig() (runtime.Config, error) { return i.config(), nil }

func (m *Module) config() (s settings) {
	if get := m.env.Load().Host.Config; get != nil {
		s.Config = get()
	}
	return s
}

func (s settings) GetName() string                         { return s.Name }
func (s settings) GetShutdownGraceSec() int                { return int(s.MatchGrace.Seconds()) }
func (s settings) GetLogger() runtime.LoggerConfig         { return s }
func (s settings) GetSession() runtime.SessionConfig       { return s }
func (s settings) GetSocket() runtime.SocketConfig         { return s }
func (s settings) GetRuntime() runtime.RuntimeConfig       { return s }
func (s settings) GetSocial() runtime.SocialConfig         { return noSocial{} }
func (s settings) GetIAP() runtime.IAPConfig               { return noStores{} }
func (s settings) GetGoogleAuth() runtime.GoogleAuthConfig { return none{} }
func (s settings) GetSatori() runtime.SatoriConfig         { return none{} }

func (s settings) GetLevel() string                { return s.LogLevel }
func (s settings) GetTokenExpirySec() int64        { return int64(s.SessionLife.Seconds()) }
func (s settings) GetRefreshTokenExpirySec() int64 { return int64(s.RefreshLife.Seconds()) }
func (s settings) GetSingleSession() bool          { return s.SingleSession }
func (s settings) GetSingleMatch() bool            { return s.Only&session.OnlyMatch != 0 }
func (s settings) GetSingleParty() bool            { return s.Only&session.OnlyParty != 0 }
func (s settings) GetServerKey() string            { return s.APIKey }
func (s settings) GetPort() int                    { return s.Port }
func (s settings) GetAddress() string              { return s.Address }
func (s settings) GetProtocol() string             { return "tcp" }
func (s settings) GetEnv() []string                { return slices.Clone(s.Env) }
func (s settings) GetHTTPKey() string              { return s.HTTPKey }

func (s settings) GetSingleSocket() bool {
	return s.SingleSession || s.Only&session.OnlySession != 0
}

type noSocial struct{}

func (noSocial) GetSteam() runtime.SocialConfigSteam { return none{} }
func (noSocial) GetApple() runtime.SocialConfigApple { return none{} }

func (noSocial) GetFacebookInstantGame() runtime.SocialConfigFacebookInstantGame   { return none{} }
func (noSocial) GetFacebookLimitedLogin() runtime.SocialConfigFacebookLimitedLogin { return none{} }

type noStores struct{}

func (noStores) GetApple() runtime.IAPAppleConfig                     { return none{} }
func (noStores) GetGoogle() runtime.IAPGoogleConfig                   { return none{} }
func (noStores) GetHuawei() runtime.IAPHuaweiConfig                   { return none{} }
func (noStores) GetFacebookInstant() runtime.IAPFacebookInstantConfig { return none{} }
func (noStores) GetSamsung() runtime.IAPSamsungConfig                 { return none{} }

// none has the settings that are always empty.
type none struct{}

func (none) GetAppID() int { return 0 }

func (none) GetEncryptionKey() string           { return "" }
func (none) GetRefreshEncryptionKey() string    { return "" }
func (none) GetPublisherKey() string            { return "" }
func (none) GetAppSecret() string               { return "" }
func (none) GetAppId() string                   { return "" }
func (none) GetBundleId() string                { return "" }
func (none) GetSharedPassword() string          { return "" }
func (none) GetNotificationsEndpointId() string { return "" }
func (none) GetClientEmail() string             { return "" }
func (none) GetPrivateKey() string              { return "" }
func (none) GetPublicKey() string               { return "" }
func (none) GetClientID() string                { return "" }
func (none) GetClientSecret() string            { return "" }
func (none) GetPackageName() string             { return "" }
func (none) GetCredentialsJSON() string         { return "" }
func (none) GetUrl() string                     { return "" }
func (none) GetApiKeyName() string              { return "" }
func (none) GetApiKey() string                  { return "" }
func (none) GetSigningKey() string              { return "" }
