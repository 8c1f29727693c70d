version: 2
updates:
  # tests/arch demands that both modules ask for the same version of a dependency, so one pull request updates both.
  - package-ecosystem: gomod
    directories: ["/", "/tests"]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
      go-security:
        applies-to: security-updates
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  # Dependabot reads the FROM lines. Update GO_IMAGE by hand, together with the Go version in go.mod.
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
