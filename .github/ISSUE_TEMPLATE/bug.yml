name: Bug
description: dmonitor does something wrong, or doesn't do what the manual says.
body:
  - type: markdown
    attributes:
      value: |
        **Don't report a vulnerability here.** `SECURITY.md`, at the top of the repository, says how to report it in private.

        **This issue is public, so remove secrets from everything that you paste:** the cluster key, credentials, tokens, passwords, and the URLs of webhooks and heartbeat checks. The output below can also show your hosts, addresses and people.
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `dmonitor version`. If your nodes run different versions, name each version.
    validations:
      required: true
  - type: dropdown
    id: installation
    attributes:
      label: How did you install dmonitor?
      options:
        - Debian package, by hand or with dmonitor setup
        - Tarball
        - Docker
        - Helm chart
        - go install, or built from a clone
        - Another way
    validations:
      required: true
  - type: input
    id: nodes
    attributes:
      label: How many nodes do you run?
      placeholder: "3"
    validations:
      required: true
  - type: textarea
    id: happened
    attributes:
      label: What happened?
      description: Say what you did, and what dmonitor did. If you can repeat the bug, list the commands and files.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
    validations:
      required: true
  - type: textarea
    id: status
    attributes:
      label: Output of dmonitor status
      description: Run `dmonitor status` on any node. If the command fails, paste the error. Remove secrets first.
      render: text
  - type: textarea
    id: why
    attributes:
      label: Output of dmonitor why
      description: >-
        If a notification was wrong or missing, run `dmonitor why` with the check and the time, as in
        `dmonitor why www.example.com/https --at 03:00`. Remove secrets first.
      render: text
