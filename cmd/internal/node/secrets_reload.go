package node

import (
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

// reloadSecrets rereads all secrets and certificates, and reports whether any changed or could not
// be read. An unreadable one keeps its old value, and the others are still reloaded.
func (n *Node) reloadSecrets(c *config.Config) (changed bool) {
	n.secrets.files.loaded, _ = sumFiles(c) // first, so that no later change is missed
	before, chain, failed := n.fingerprints(c), n.clientTLS.chain(), false
	n.api.SetAPIKeys(apiKeys(c))
	n.api.SetHTTPKeys(c.Clients.HTTPKeys)
	for _, reload := range []func(*config.Config) error{
		n.reloadServerKeys, n.reloadAdminTokens, n.reloadTokenKeys, n.reloadJWTKeys,
		n.loadNakamaKeys,
		n.configureStores, n.configureMailer,
		n.reloadEventKeys, n.reloadPeerCredentials, n.reloadDatabaseCredentials, n.configureScripts,
		n.configureSocial, n.reloadClientTLS,
	} {
		if err := reload(c); err != nil {
			n.log.Error("a secret or file was not reloaded, and its old value stays in use",
				"error", err)
			failed = true
		}
	}
	n.secrets.stale.Store(failed)
	if changed = !slices.Equal(chain, n.clientTLS.chain()); changed {
		n.log.Info("reloaded the certificate for clients",
			"expires", n.clientTLS.now.Load().Leaf.NotAfter)
	}
	for name, now := range n.fingerprints(c) {
		if !slices.Equal(now, before[name]) {
			n.log.Info("reloaded a secret", "key", name, "fingerprints", now)
			changed = true
		}
	}
	n.publishSecrets(c)
	return changed || failed
}

func (n *Node) reloadClientTLS(c *config.Config) error {
	if n.clientTLS == nil {
		return nil
	}
	return n.clientTLS.load(&c.Clients)
}

func (n *Node) reloadServerKeys(c *config.Config) error {
	keys, err := secret.Server.ReadAll(serverKeyFile(c))
	if err == nil {
		n.secrets.serverKeys = keys
		n.edge.SetServerKeys(keys)
		n.api.SetServerKeys(keys)
	}
	return err
}

func (n *Node) reloadAdminTokens(c *config.Config) error {
	if n.admin == nil {
		return nil
	}
	tokens, err := secret.Admin.ReadAll(secret.Admin.In(c.HTTP.AdminTokenFile, c.Node.DataDir))
	if err == nil {
		n.secrets.adminTokens = tokens
		n.admin.SetTokens(tokens)
	}
	return err
}

func (n *Node) reloadTokenKeys(c *config.Config) error {
	keys, err := readTokenKeys(c)
	if err == nil {
		n.secrets.tokenKeys.Replace(keys)
	}
	return err
}

func (n *Node) reloadJWTKeys(c *config.Config) error {
	studio, keys, err := loadJWTVerifier(&c.Tokens)
	if studio != nil {
		n.secrets.jwtKeys = keys
		n.secrets.studio.Replace(studio)
	}
	return err
}

func (n *Node) reloadEventKeys(c *config.Config) error {
	if n.events.webhook == nil {
		return nil
	}
	keys, err := readEventKeys(&c.Events)
	if err != nil {
		return fmt.Errorf("read events_secret_file: %w", err)
	}
	n.secrets.eventKeys = nonEmpty(keys...)
	n.events.webhook.SetKeys(keys)
	return nil
}

func (n *Node) reloadPeerCredentials(c *config.Config) error {
	if n.mesh == nil {
		return nil
	}
	tls, authorities, err := peerTLS(&c.Cluster)
	if err != nil {
		return err
	}
	if err := verifyOwn(tls); err != nil && verifyOwn(n.secrets.peerTLS) == nil {
		return fmt.Errorf("verify --peer-tls-cert-file with --peer-tls-ca-file: %w", err)
	}
	first, extra, err := clusterSecrets(n.log, c, true)
	if err != nil {
		return err
	}
	if err := n.mesh.SetCredentials(first, extra, tls); err != nil {
		return err
	}
	n.secrets.notePeers(first, extra, tls, authorities)
	return nil
}

func (n *Node) reloadDatabaseCredentials(c *config.Config) error {
	switch {
	case n.database != nil:
		return n.database.ReloadCredentials(c.Node.DatabaseURL)
	case c.Node.DatabaseURL != "":
		return errors.New("setting database_url requires a restart")
	}
	return nil
}
