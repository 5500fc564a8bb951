# A pipeline for GitLab. Copy it to .gitlab-ci.yml, and add a nightly pipeline schedule.
# It needs ci/install.sh, ci/test.sh, and the CI/CD variables that ci/install.sh names.
simulate:
  image:
    name: mambaorg/micromamba:debian12
    docker:
      user: root
  timeout: 90m
  variables:
    FLAVOR: gitlab
    RUNNER_SCRIPT_TIMEOUT: 80m  # leaves time to upload
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      variables:
        NIGHT: "true"
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  cache:
    key: wavetank-$WAVETANK_VERSION
    paths: [.wavetank]
    when: always
  script:
    - sh ci/install.sh
    - sh ci/test.sh
  artifacts:
    when: always
    expire_in: 2 weeks
    paths: [out]
    reports:
      junit: out/*.xml
