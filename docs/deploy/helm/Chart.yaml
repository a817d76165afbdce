apiVersion: v2
name: throng
description: A cluster of the Throng game server
type: application
version: 0.8.0
appVersion: v0.8.0
