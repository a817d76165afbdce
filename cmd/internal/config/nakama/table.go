package nakama

import (
	"slices"

	"github.com/thronggrid/throng/grid/manual"
)

// Keys returns all keys of Nakama 3.40.
func Keys() []Key {
	return slices.Concat(nodeKeys(), clientKeys(), gameKeys(), providerKeys(), consoleKeys())
}

func nodeKeys() []Key {
	return []Key{
		{Names: "name", To: "script_node_name"},
		{Names: "config", Review: true,
			Dropped: "a file cannot include others; pass all of them to 'throng import config'"},
		{Names: "data_dir", To: "data_dir",
			Dropped: "Throng stores game data in its data_dir, so it needs its own directory"},
		{Names: "shutdown_grace_sec", To: "shutdown_timeout"},
		{Names: "database.address", To: "database_url", Review: true,
			Dropped: "pass this address to 'throng import nakama --from'. A cluster needs a " +
				"database of its own in database_url, and a single node needs none"},
		{Names: "database.conn_max_lifetime_ms database.max_open_conns database.max_idle_conns " +
			"database.dns_scan_interval_sec",
			Dropped: "queries are batched over a few connections (" +
				manual.Page("operate/database.md") + ")"},
		{Names: "logger.level", To: "log_level"},
		{Names: "logger.format", To: "log_format"},
		{Names: "logger.file", Review: true,
			Dropped: "logs go to standard error, for your service manager to store"},
		{Names: "logger.stdout logger.rotation logger.max_size logger.max_age " +
			"logger.max_backups logger.local_time logger.compress",
			Dropped: "logs go to standard error, for your service manager to store and rotate"},
		{Names: "metrics.prometheus_port", To: "http_addr", Review: true,
			Dropped: "scrape /metrics at http_addr instead (" +
				manual.Page("operate/monitoring.md") + ")"},
		{Names: "metrics.reporting_freq_sec metrics.namespace metrics.prefix " +
			"metrics.custom_prefix metrics.custom_scope_limit",
			Dropped: "metrics are current, and have fixed names (" +
				manual.Page("reference/metrics.md") + ")"},
	}
}

func clientKeys() []Key {
	return []Key{
		{Names: "socket.server_key", To: "api_key"},
		{Names: "socket.address socket.port", To: "client_addr"},
		{Names: "socket.protocol", To: "client_addr",
			Dropped: "the host in client_addr selects IPv4 or IPv6"},
		{Names: "socket.max_message_size_bytes", To: "realtime_message_bytes_max"},
		{Names: "socket.max_request_size_bytes", To: "request_bytes_max"},
		{Names: "socket.idle_timeout_ms", To: "http_idle_timeout", Unit: "ms"},
		{Names: "socket.ssl_certificate", To: "tls_cert_file"},
		{Names: "socket.ssl_private_key", To: "tls_key_file"},
		{Names: "socket.outgoing_queue_size", To: "outgoing_bytes_max"},
		{Names: "socket.write_timeout_ms", To: "script_timeout", Unit: "ms"},
		{Names: "socket.pong_wait_ms", To: "ping_after", Unit: "ms"},
		{Names: "socket.read_buffer_size_bytes socket.write_buffer_size_bytes",
			Dropped: "connections share their buffers"},
		{Names: "socket.ping_period_ms socket.ping_backoff_threshold", To: "ping_after",
			Dropped: "a socket is pinged when it has been silent for half of ping_after"},
		{Names: "socket.read_timeout_ms", To: "http_read_timeout", Unit: "ms"},
		{Names: "socket.write_wait_ms", To: "hello_timeout", Unit: "ms"},
		{Names: "socket.close_ack_wait_ms", To: "hello_timeout",
			Dropped: "a closing socket stays open for up to a fifth of hello_timeout"},
		{Names: "socket.response_headers", To: "response_headers", List: true},
		{Names: "socket.proxy_count", To: "trusted_proxies", Review: true,
			Dropped: "list the addresses of your proxies in trusted_proxies"},
		{Names: "session.encryption_key", To: "nakama_session_key_file",
			File: "nakama-session.key"},
		{Names: "session.refresh_encryption_key", To: "nakama_refresh_key_file",
			File: "nakama-refresh.key"},
		{Names: "session.token_expiry_sec", To: "session_token_life", Unit: "s"},
		{Names: "session.refresh_token_expiry_sec", To: "refresh_token_life", Unit: "s"},
		{Names: "session.single_session", To: "single_session"},
		{Names: "session.single_socket", To: "single_socket"},
		{Names: "session.single_match", To: "single_match"},
		{Names: "session.single_party", To: "single_party"},
	}
}

func gameKeys() []Key {
	return []Key{
		{Names: "runtime.path", To: "script_dir"},
		{Names: "runtime.js_entrypoint", To: "script_entrypoint"},
		{Names: "runtime.env", To: "script_env"},
		{Names: "runtime.http_key", To: "http_key"},
		{Names: "runtime.min_count runtime.max_count runtime.lua_min_count " +
			"runtime.lua_max_count runtime.js_min_count runtime.js_max_count",
			Dropped: "virtual machines are created on demand"},
		{Names: "runtime.call_stack_size runtime.lua_call_stack_size runtime.registry_size " +
			"runtime.lua_registry_size",
			Dropped: "stacks grow on demand, and script_memory_max limits a call's memory"},
		{Names: "runtime.read_only_globals runtime.lua_read_only_globals " +
			"runtime.js_read_only_globals",
			Dropped: "modules may always change their own variables"},
		{Names: "runtime.lua_api_stacktrace", To: "script_error_traces"},
		{Names: "runtime.event_queue_size runtime.event_queue_workers tracker.event_queue_size " +
			"match.call_queue_size match.signal_queue_size " +
			"match.join_attempt_queue_size match.deferred_queue_size " +
			"leaderboard.callback_queue_size leaderboard.callback_queue_workers",
			Dropped: "these queues and workers have fixed limits (" +
				manual.Page("reference/limits.md") + ")"},
		{Names: "match.join_marker_deadline_ms",
			Dropped: "a match's join handler is called only for players who have completed the " +
				"join, so none has to be removed after a deadline"},
		{Names: "match.label_update_interval_ms party.label_update_interval_ms " +
			"party.idle_check_interval_ms",
			Dropped: "labels are updated and empty parties removed at once"},
		{Names: "match.max_empty_sec", To: "match_empty_timeout", Unit: "s"},
		{Names: "match.input_queue_size", To: "match_inputs_max"},
		{Names: "leaderboard.blacklist_rank_cache", To: "unranked_boards", List: true},
		{Names: "leaderboard.rank_cache_workers", Dropped: "ranks need no cache"},
		{Names: "matchmaker.max_tickets", To: "matchmaker_tickets_max"},
		{Names: "matchmaker.interval_sec matchmaker.max_intervals", To: "matchmaker_patience"},
		{Names: "matchmaker.rev_precision", To: "matchmaker_one_sided"},
		{Names: "matchmaker.rev_threshold",
			Dropped: "mutual matching stays mutual, however long a search takes"},
		{Names: "storage.disable_index_only", To: "storage_index_whole_objects"},
		{Names: "satori.url satori.api_key_name satori.api_key satori.signing_key " +
			"satori.server_key satori.cache_enabled satori.cache_disabled satori.cache_mode " +
			"satori.cache_ttl_sec satori.http_timeout_ms satori.retry_count", Review: true,
			Dropped: "Throng has no Satori client, but modules can send HTTP requests"},
	}
}

func providerKeys() []Key {
	return []Key{
		{Names: "social.apple.bundle_id", To: "apple_client_ids"},
		{Names: "social.facebook_limited_login.app_id", To: "facebook_app_ids"},
		{Names: "social.facebook_instant_game.app_secret", To: "facebook_instant_secret_file",
			File: "facebook-instant.key"},
		{Names: "social.steam.app_id", To: "steam_app_id"},
		{Names: "social.steam.publisher_key", To: "steam_publisher_key_file", File: "steam.key"},
		{Names: "google_auth.credentials_json", To: "google_credentials_file",
			File: "google-login.key"},
		{Names: "iap.apple.shared_password", To: "iap_apple_shared_secret_file",
			File: "iap-apple.key"},
		{Names: "iap.apple.notifications_endpoint_id", To: "iap_apple_notification_ids"},
		{Names: "iap.google.client_email iap.google.private_key", To: "iap_google_credentials_file",
			File: "iap-google.key"},
		{Names: "iap.google.package_name", To: "iap_google_packages"},
		{Names: "iap.google.notifications_endpoint_id", To: "iap_google_notification_ids"},
		{Names: "iap.google.refund_check_period_min", Dropped: "refunds arrive as notifications"},
		{Names: "iap.huawei.public_key", To: "iap_huawei_public_key"},
		{Names: "iap.huawei.client_id", To: "iap_huawei_client_id"},
		{Names: "iap.huawei.client_secret", To: "iap_huawei_client_secret_file",
			File: "iap-huawei.key"},
		{Names: "iap.facebook_instant.app_secret", To: "iap_facebook_instant_secret_file",
			File: "iap-facebook-instant.key"},
		{Names: "iap.samsung.package_name", To: "iap_samsung_packages"},
	}
}

func consoleKeys() []Key {
	return []Key{
		{Names: "console.address console.port", To: "http_addr"},
		{Names: "console.username console.password", Review: true,
			Dropped: "there is no shared login; create accounts with 'throng admin staff'"},
		{Names: "console.signing_key console.token_expiry_sec",
			Dropped: "the cluster stores console sessions, which have a fixed lifetime"},
		{Names: "console.mfa.storage_encryption_key console.mfa.admin_account_enabled " +
			"mfa.storage_encryption_key mfa.admin_account_enabled",
			Dropped: "one-time codes are set up for each staff account"},
		{Names: "console.max_message_size_bytes console.read_timeout_ms " +
			"console.write_timeout_ms console.idle_timeout_ms",
			Dropped: "the admin port has fixed limits"},
		{Names: "console.disable_display_name_search", Dropped: "player search uses an index"},
	}
}
