// What a user can do after an API server has answered with HTTP 401.

export const loginHint = 'log in again: the credentials in the kubeconfig are not valid';
