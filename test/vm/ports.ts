// The ports of Istio, of the application, of a service that the application calls, and of the store of artifacts.
export const ports = {
  logged: 8090,
  inbound: 15_006,
  outbound: 15_001,
  status: 15_020,
  envoyStatus: 15_021,
  app: 8080,
  elsewhere: 9090,
  controlPlane: 15_012,
  store: 8000,
} as const;
