name: Fairway
description: Shows in a pull request what an edit of rollouts.yml moves, or which manifests lack their revision.
branding: { icon: anchor, color: blue }

inputs:
  mode:
    {
      description: "plan: compare rollouts.yml with the merge base. mutate: check the labels of manifests. validate: check the files.",
      default: plan,
    }
  rollouts: { description: Path of rollouts.yml., default: rollouts.yml }
  config:
    {
      description: "mutate, validate: folder, bundle or Git repository with rollouts.yml, instead of rollouts.",
      default: "",
    }
  cluster: { description: "A cluster of fairway.yml, with its own rollouts file or excluded namespaces.", default: "" }
  manifests:
    {
      description: "Files and folders with manifests, separated by spaces or line breaks: those to check, or the inventory of plan.",
      default: "",
    }
  namespace: { description: "plan, mutate: the namespace of manifests without one.", default: "" }
  base:
    {
      description: "plan: Git revision of the old version. Default: the merge base with the target branch.",
      default: "",
    }
  snapshot: { description: "plan, inventory: path of a snapshot.", default: "" }
  namespaces: { description: "plan, inventory: path of a list of namespaces.", default: "" }
  strict: { description: "true: fail on warnings, too.", default: "false" }
  comment: { description: "false: write the plan only to the job's summary.", default: "true" }
  token: { description: Token with the permission to write comments on pull requests., default: "${{ github.token }}" }
  executable:
    {
      description: "Path of an installed fairway. Default: the release of the action's version is downloaded.",
      default: "",
    }

outputs:
  moves: { description: "plan: true if something moves.", value: "${{ steps.run.outputs.moves }}" }

runs:
  using: composite
  steps:
    - id: install
      if: inputs.executable == ''
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/action/install.sh"
      env:
        ACTION_REPOSITORY: ${{ github.action_repository }}
    - id: run
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/action/run.sh"
      env:
        FAIRWAY: ${{ inputs.executable || steps.install.outputs.executable }}
        MODE: ${{ inputs.mode }}
        ROLLOUTS: ${{ inputs.rollouts }}
        CONFIG: ${{ inputs.config }}
        CLUSTER: ${{ inputs.cluster }}
        BASE: ${{ inputs.base }}
        SNAPSHOT: ${{ inputs.snapshot }}
        NAMESPACES: ${{ inputs.namespaces }}
        NAMESPACE: ${{ inputs.namespace }}
        MANIFESTS: ${{ inputs.manifests }}
        STRICT: ${{ inputs.strict }}
        COMMENT: ${{ inputs.comment }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
        GH_TOKEN: ${{ inputs.token }}
