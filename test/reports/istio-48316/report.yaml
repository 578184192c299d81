title: pods stay on the revision of their namespace's label, although their own label names another one
url: https://github.com/istio/istio/issues/48316
run: fairway plan --from old.yml --to new.yml --manifests input.yaml
contains: ["1 namespace moves only after you change its label", label-shadowed, fairway adopt]
