default:
  image: {name: registry.example.com/dmonitor, entrypoint: [""]}

# This job needs no token, so anybody may open a merge request.
check:
  rules: [{if: '$CI_PIPELINE_SOURCE == "merge_request_event"'}]
  script:
    - dmonitor validate . --checkout

# This job needs the protected variable DMONITOR_TOKEN. It has no --yes, so a commit that would leave somebody asleep fails here.
apply:
  rules: [{if: '$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH'}]
  resource_group: dmonitor
  script:
    - dmonitor apply . --url https://monitor.example.com
