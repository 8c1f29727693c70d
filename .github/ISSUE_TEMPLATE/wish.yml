name: Wish
description: Request a feature, or a change to a feature.
body:
  - type: markdown
    attributes:
      value: |
        Please read "What we don't accept" in `CONTRIBUTING.md` first. This issue is public, so remove secrets from everything that you paste.
  - type: textarea
    id: situation
    attributes:
      label: What is your situation?
      description: Say what you monitor, who must be notified, and what is hard or impossible today. An example helps most.
    validations:
      required: true
  - type: textarea
    id: tried
    attributes:
      label: What have you tried?
      description: Name the settings, commands or pages of the manual, and say what was missing.
    validations:
      required: true
  - type: textarea
    id: extension
    attributes:
      label: Can a webhook, your own plugin or your own channel do it?
      description: >-
        If not, say why not. "I don't know" is an answer, too. The manual explains webhooks and your own channel in
        `docs/reference/channels.md`, and your own plugin in `docs/guides/own-plugins.md`.
    validations:
      required: true
